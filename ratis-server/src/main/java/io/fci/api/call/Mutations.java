package io.fci.api.call;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.fci.api.codec.ApiNames;
import io.fci.api.codec.DiscardReader;
import io.fci.api.codec.Malformed;
import io.fci.api.codec.OperationWriter;
import io.fci.api.codec.PredictionWriter;
import io.fci.consensus.codec.StateDigest;
import io.fci.core.Cluster;
import io.fci.core.Prediction;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.GroupName;
import io.fci.core.state.LocalState;
import io.fci.core.state.Names;
import io.fci.core.state.Requests;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.v1.Operation;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// What all changes have in common: request ids, dry runs, and the way from an outcome to an answer.
public final class Mutations {
    private static final Pattern REQUEST_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final String IGNORE_GROUPS = "ignore_groups";
    private static final String DISCARD = "discard";
    private static final int MAX_IGNORED_GROUPS = 1_000;

    private final Consensus consensus;
    private final Supplier<String> principal;

    /// @param principal who asks in the present call
    public Mutations(Consensus consensus, Supplier<String> principal) {
        this.consensus = consensus;
        this.principal = principal;
    }

    /// A change that took effect, or would.
    ///
    /// @param revision at which it took effect; of a dry run, the one it was tried on
    /// @param state that has it, and possibly later changes
    /// @param command empty if the outcome is the remembered one of an earlier attempt
    /// @param triedOn the state before a dry run; empty for a real change
    public record Done(long revision, State state, Outcome.Accepted outcome, Optional<Command> command,
            Optional<State> triedOn) {
        /// Only of a dry run, and not of the definitions that `fci apply` tries by the thousand.
        ///
        /// @param operation that the command has begun or joined
        public Optional<Prediction> prediction(OptionalLong operation) {
            boolean defines = command.filter(each -> each instanceof Command.CreateGroup
                    || each instanceof Command.UpdateGroup || each instanceof Command.DeleteGroup).isPresent();
            return triedOn.filter(_ -> !defines).map(before -> Prediction.of(before, state, operation));
        }
    }

    /// One attempt at a request.
    public final class Attempt {
        private final Optional<Proposal.Request> request;
        private final boolean dryRun;
        private final List<GroupName> ignored;
        private final SortedSet<LocalState.Kind> discard;

        private Attempt(Optional<Proposal.Request> request, boolean dryRun, List<GroupName> ignored,
                SortedSet<LocalState.Kind> discard) {
            this.discard = discard;
            this.request = request;
            this.ignored = ignored;
            this.dryRun = dryRun;
        }

        /// Commits the command, or tries it in a dry run. Throws the refusal.
        public Done submit(Command command, Optional<Proposal.Target> target) {
            var proposal = new Proposal(request, principal.get(), command, target, discard);
            if (dryRun) {
                var state = consensus.barrier();
                var applied = Cluster.rehearse(Cluster.withoutOthers(state, command, ignored), proposal,
                        System.currentTimeMillis());
                return new Done(state.revision(), applied.state(), accepted(applied.outcomes().getFirst()),
                        Optional.of(command), Optional.of(state));
            }
            var outcome = accepted(consensus.await(consensus.journal().propose(proposal),
                    () -> Consensus.unknown("timed out")));
            return new Done(outcome.revision(), consensus.journal().state(), outcome, Optional.of(command),
                    Optional.empty());
        }
    }

    /// Commits a command that no request ID covers, so that each attempt counts. Throws the refusal.
    ///
    /// @return a state that has it
    public State commit(Command command) {
        return new Attempt(Optional.empty(), false, List.of(), Sorted.emptySet()).submit(command, Optional.empty())
                .state();
    }

    /// Runs a request that is one command.
    public Done decide(Message request, Supplier<Command> command) {
        return run(request, attempt -> attempt.submit(command.get(), Optional.empty()));
    }

    /// Runs a request, unless its id is remembered. All reading, checking and merging belongs into `work`: whatever
    /// that refuses, an earlier attempt may have been committed under other conditions, on another node or by another
    /// release. So a refusal is reported only after a linearizable read has shown that the id is unknown.
    ///
    /// @param request as it was sent; has the fields `request_id` and `validate_only`
    public Done run(Message request, Function<Attempt, Done> work) {
        var identity = identity(request, (String) field(request, "request_id"));
        if (consensus.journal().state().featureLevel() < Feature.OLDEST_RUNNING) {
            // It passes only at a supported level.
            consensus.barrier();
        }
        boolean dryRun = (Boolean) field(request, "validate_only");
        var attempt = new Attempt(identity, dryRun, ignoredGroups(request, dryRun),
                DiscardReader.read(DISCARD, values(request, DISCARD)));
        if (identity.isEmpty()) {
            return work.apply(attempt);
        }
        return remembered(consensus.journal().state(), identity.get()).orElseGet(() -> {
            try {
                return work.apply(attempt);
            } catch (Malformed | StatusRuntimeException e) {
                if (e instanceof StatusRuntimeException failure
                        && failure.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                    throw e;
                }
                var state = consensus.barrier();
                var earlier = remembered(state, identity.get());
                if (earlier.isEmpty() && !dryRun && FinalAnswers.isRequested()) {
                    return refuseFinally(identity.get(),
                            e instanceof Malformed malformed ? Statuses.of(malformed) : (StatusRuntimeException) e);
                }
                return earlier.orElseThrow(() -> e);
            }
        });
    }

    /// Records the refusal and throws it. Returns only if an earlier attempt has reached the log first.
    private Done refuseFinally(Proposal.Request request, StatusRuntimeException refusal) {
        var judgement = Statuses.judgement(refusal).orElseThrow(() -> refusal);
        var proposal = new Proposal(Optional.of(request), principal.get(), new Command.RecordRefusal(judgement));
        accepted(consensus.await(consensus.journal().propose(proposal), () -> Consensus.unknown("timed out")));
        var state = consensus.journal().state();
        if (state.requests().answer(request.id()).flatMap(Requests.Answer::refused).isPresent()) {
            throw Statuses.asFinal(refusal);
        }
        return remembered(state, request).orElseThrow(() -> Consensus.unknown("the answer is forgotten already"));
    }

    private static List<GroupName> ignoredGroups(Message request, boolean dryRun) {
        var names = values(request, IGNORE_GROUPS);
        if (names.size() > (dryRun ? MAX_IGNORED_GROUPS : 0)) {
            throw Statuses.invalid(IGNORE_GROUPS, IGNORE_GROUPS + " needs validate_only, and takes at most "
                    + MAX_IGNORED_GROUPS + " groups");
        }
        return names.stream().map(name -> ApiNames.group(IGNORE_GROUPS, (String) name)).toList();
    }

    /// Of a repeated field that only some requests have.
    private static List<?> values(Message request, String name) {
        var field = request.getDescriptorForType().findFieldByName(name);
        return field == null ? List.of() : (List<?>) request.getField(field);
    }

    private static Object field(Message request, String name) {
        return request.getField(request.getDescriptorForType().findFieldByName(name));
    }

    private static Optional<Done> remembered(State state, Proposal.Request request) {
        return Cluster.remembered(state, request).map(Mutations::accepted)
                .map(outcome -> new Done(outcome.revision(), state, outcome, Optional.empty(), Optional.empty()));
    }

    private static Outcome.Accepted accepted(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Refused(var refusal) -> throw Statuses.of(refusal);
            case Outcome.Accepted accepted -> accepted;
        };
    }

    /// The operation that the command began, if any.
    public static Optional<Operation> operation(Done done) {
        return done.outcome().operation().stream().mapToObj(id -> operation(done, id)).findFirst();
    }

    /// An operation that the command began or joined. It has only its name if it has left the history, as it may have
    /// when a request is repeated much later.
    public static Operation operation(Done done, long id) {
        var operation = done.state().operation(id).map(OperationWriter::write)
                .orElseGet(() -> Operation.newBuilder().setName(ApiNames.operation(id)).build());
        return done.triedOn().isEmpty()
                ? operation
                : done.prediction(OptionalLong.of(id))
                        .map(prediction -> PredictionWriter.pending(operation, id, prediction))
                        .orElseGet(() -> PredictionWriter.pending(operation));
    }

    /// For calls that always answer with one. A repeated command gets the operation that the first one began, as long
    /// as that runs: a group that is still stopping must not be reported as offline.
    public static Operation operationOrNothing(Done done, Operation.Kind kind, GroupName group) {
        return operation(done).or(() -> running(done, kind, group))
                .orElseGet(() -> Operation.newBuilder()
                        .setKind(kind)
                        .addTargets(ApiNames.of(group))
                        .setState(Operation.State.STATE_SUCCEEDED)
                        .setMessage(group + " is already in that state")
                        .build());
    }

    private static Optional<Operation> running(Done done, Operation.Kind kind, GroupName name) {
        return done.state().group(name).filter(group -> group.operation().isPresent())
                .flatMap(group -> done.state().operation(group.operation().getAsLong()))
                .filter(last -> last.isRunning() && OperationWriter.write(last).getKind() == kind)
                .map(last -> operation(done, last.id()));
    }

    private static Optional<Proposal.Request> identity(Message request, String id) {
        if (id.isEmpty()) {
            return Optional.empty();
        }
        if (!REQUEST_ID.matcher(id).matches()) {
            throw badId(id);
        }
        return Optional.of(new Proposal.Request(id, digest(request)));
    }

    private static StatusRuntimeException badId(String id) {
        return Statuses.invalid("request_id", "request id '" + Names.abbreviate(id)
                + "' is not valid: use a UUID, or 1 to 64 characters A-Z, a-z, 0-9, '.', '_' and '-'");
    }

    /// Of the content without the id, so that what is compared is what was asked.
    static String digest(Message request) {
        var id = request.getDescriptorForType().findFieldByName("request_id");
        var content = request.toBuilder().clearField(id).build();
        try {
            var bytes = new byte[content.getSerializedSize()];
            var out = CodedOutputStream.newInstance(bytes);
            // Else maps are written in the order of a hash table.
            out.useDeterministicSerialization();
            content.writeTo(out);
            var sha = StateDigest.newSha256();
            sha.update(request.getDescriptorForType().getFullName().getBytes(java.nio.charset.StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(sha.digest(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to an array of the right size cannot fail", e);
        }
    }
}
