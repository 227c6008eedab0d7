package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.command.UpdateMask;
import io.fci.core.state.Drain;
import io.fci.core.state.Feature;
import io.fci.core.state.Fencing;
import io.fci.core.state.Footprint;
import io.fci.core.state.Group;
import io.fci.core.state.Names;
import io.fci.core.state.NodeName;
import io.fci.core.state.Receipt;
import io.fci.core.state.Requests;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Rules for all client requests: retries, the identity of the group that a request is for, and concurrent updates.
public final class RequestRules {
    /// These two are within the API's limits for one group. Beyond them the API must merge again and check the result.
    private static final int MAX_REBASED_LABELS = 64;
    private static final int MAX_REBASED_BYTES = 400_000;
    /// The limit on an entry's bytes bounds the time to apply it only if no merged group is much larger than its command.
    private static final int MAX_REBASED_GROWTH_BYTES = 16 << 10;

    private RequestRules() {}

    /// The outcome of a request whose id is remembered: its first outcome, or a refusal if the content differs.
    public static Optional<Outcome> remembered(State state, Proposal.Request request) {
        return state.requests().answer(request.id()).map(answer -> answer.digest().equals(request.digest())
                ? outcome(answer)
                : new Outcome.Refused(Refusal.of(Refusal.Reason.REQUEST_ID_REUSED,
                        "request id '" + Names.abbreviate(request.id()) + "' was used for another request at revision "
                                + answer.revision() + "; use a new one")));
    }

    private static Outcome outcome(Requests.Answer answer) {
        return answer.refused()
                .<Outcome>map(refused -> new Outcome.Refused(Refusal.of(Refusal.Reason.STALE, refused.message(),
                        Refusal.FINAL_REASON, refused.reason())))
                .orElseGet(() -> new Outcome.Accepted(answer.revision(), answer.group(), answer.operation(),
                        answer.receipt()));
    }

    /// Why the group that has the name now is not the target. The command's own rule reports a missing group.
    public static Optional<Refusal> mismatch(State state, Proposal.Target target) {
        // Strict groups are those that were created at the feature level that introduced targets.
        return state.group(target.group())
                .filter(group -> target.uid().map(uid -> !uid.equals(group.uid())).orElse(group.meta().strict()))
                .map(group -> Refusal.of(Refusal.Reason.ETAG_MISMATCH,
                        "the etag or uid is not that of the present group '"
                                + group.name() + "', which may have been deleted and created again; read it again",
                        "expected", target.uid().orElse(""), "actual", group.uid()));
    }

    /// A masked update, merged into the present group. Any other command is returned unchanged, and so is an update that
    /// cannot be merged here, which its generation then refuses.
    public static Command rebased(State state, Command command) {
        if (!(command instanceof Command.UpdateGroup c) || c.mask().isEmpty() || !c.lacks().isEmpty()) {
            return command;
        }
        return state.group(c.group()).flatMap(group -> merged(group, c, c.mask().get())).orElse(c);
    }

    private static Optional<Command.UpdateGroup> merged(Group group, Command.UpdateGroup c, UpdateMask mask) {
        var spec = mask.merge(group.spec(), c.spec());
        var labels = mask.merge(group.labels(), c.labels());
        long maxBytes = Math.min(MAX_REBASED_BYTES,
                Footprint.of(c.spec(), c.labels()).bytes() + MAX_REBASED_GROWTH_BYTES);
        // Only a node can check resources against their possible nodes, and none has seen a new combination of them.
        boolean checked = spec.hasSameResourcesAndNodes(group.spec()) || spec.hasSameResourcesAndNodes(c.spec());
        return checked && labels.size() <= MAX_REBASED_LABELS && Footprint.of(spec, labels).bytes() <= maxBytes
                ? Optional.of(new Command.UpdateGroup(c.group(), spec, labels, OptionalLong.empty(),
                        c.allowDisruption(), c.defer()))
                : Optional.empty();
    }

    /// For the commands whose response has more than the revision and the operation that they began.
    public static Optional<Receipt> receipt(State before, State after, Command command) {
        if (!Feature.RECEIPTS.isIn(after)) {
            return Optional.empty();
        }
        return switch (command) {
            case Command.CreateGroup c -> after.group(c.group()).map(Receipt::of);
            case Command.UpdateGroup c -> after.group(c.group()).map(Receipt::of);
            case Command.RenameGroup c -> after.group(c.to()).map(Receipt::of);
            case Command.ConfigureFencing c -> after.node(c.node()).map(node -> Receipt.of(node, OptionalLong.empty()));
            case Command.DrainNode c -> after.node(c.node()).map(node -> Receipt.of(node,
                    node.pauseState().draining().map(Drain::operation).orElse(OptionalLong.empty())));
            case Command.FenceNode c -> after.node(c.node()).map(node -> Receipt.of(node,
                    node.fencing().job().map(Fencing.Job::operation).orElse(OptionalLong.empty())));
            case Command.ConfirmDown c -> after.node(c.node()).map(node -> Receipt.of(node,
                    takeover(before, after, c.node())));
            default -> Optional.empty();
        };
    }

    /// The operation of the first group that waited for this node alone.
    private static OptionalLong takeover(State before, State after, NodeName node) {
        return before.groups().values().stream()
                .filter(group -> group.waiting().filter(waiting -> waiting.nodes().equals(List.of(node))).isPresent())
                .findFirst().flatMap(group -> after.group(group.name())).map(Group::operation)
                .orElse(OptionalLong.empty());
    }
}
