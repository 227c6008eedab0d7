package io.fci.consensus.ratis.recovery;

import io.fci.consensus.codec.CodecException;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.NewerRelease;
import io.fci.consensus.ratis.statemachine.Applicator;
import io.fci.consensus.ratis.statemachine.RuleException;
import io.fci.consensus.ratis.storage.SnapshotFile;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.workaround.OfflineLog;
import io.fci.core.command.Command;
import io.fci.core.command.CommandSubject;
import io.fci.core.command.Proposal;
import io.fci.core.state.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Computes the state of a stopped node from its log, and changes no file.
final class LogReplay {
    private final OfflineLog log;
    private final Applicator rules;
    private final OptionalLong before;
    private final List<String> discardedRequests = new ArrayList<>();
    private final List<String> discardedReports = new ArrayList<>();
    private long discardedMillis;
    private State state = State.EMPTY;
    private Optional<String> failure = Optional.empty();

    /// @param before the first entry to leave out
    LogReplay(OfflineLog log, Applicator rules, OptionalLong before) {
        this.log = log;
        this.rules = rules;
        this.before = before;
    }

    /// Call once.
    State run() throws IOException, RecoveryRefused {
        var snapshot = log.snapshot();
        if (before.isPresent()) {
            requireAfterSnapshot(before.getAsLong());
        }
        var file = log.snapshotFile();
        if (file.isPresent()) {
            state = SnapshotFile.read(file.get(), snapshot.getTerm(), snapshot.getIndex(), State.EMPTY).state();
        }
        NewerRelease.require(state.featureLevel());
        log.replay((data, index) -> {
            if (index >= before.orElse(Long.MAX_VALUE)) {
                discard(data, index);
            } else if (failure.isEmpty()) {
                apply(data, index);
            }
        });
        if (failure.isPresent()) {
            throw RecoveryRefused.notNow(failure.get());
        }
        return state;
    }

    /// After [#run].
    Optional<DiscardedEntries> discarded() {
        return before.stream().mapToObj(first -> new DiscardedEntries(first, log.last().getIndex(),
                Stream.concat(discardedRequests.stream(), discardedReports.stream()).toList(), discardedMillis))
                .findAny();
    }

    private void requireAfterSnapshot(long index) throws RecoveryRefused {
        if (index <= log.snapshot().getIndex()) {
            throw RecoveryRefused.invalid("this node's snapshot includes every entry up to " + log.snapshot().getIndex()
                    + ", so it cannot stop before entry " + index + "; recover on another voter, or from a backup");
        }
        if (index > log.last().getIndex()) {
            throw RecoveryRefused.invalid("this node's log ends with entry " + log.last().getIndex()
                    + ", so it has no entry " + index + "; recover on the node that names it, or without --before");
        }
    }

    private void apply(byte[] data, long index) {
        try {
            state = RuleException.catching(() -> rules.apply(state, EntryCodec.decodeEntry(data)).state());
        } catch (RuleException e) {
            failure = Optional.of(e.thrown() instanceof NewerRelease newer
                    ? newer.getMessage()
                    : "log entry " + index + " cannot be applied: " + Causes.sentence(e) + "; to see what is lost"
                            + " without it and all later entries, run 'fci recover --before " + index + " --dry-run'");
        }
    }

    private void discard(byte[] data, long index) {
        try {
            var entry = EntryCodec.decodeEntry(data);
            discardedMillis = Math.max(discardedMillis, entry.wallMillis());
            for (var proposal : entry.proposals()) {
                var name = CommandSubject.describe(proposal.command());
                if (isRequest(proposal)) {
                    discardedRequests.add(name + " by " + proposal.principal() + " (" + index + ")");
                } else if (!(proposal.command() instanceof Command.Barrier)) {
                    discardedReports.add(name + " (" + index + ")");
                }
            }
        } catch (CodecException e) {
            discardedRequests.add("an unreadable entry (" + index + ")");
        }
    }

    private static boolean isRequest(Proposal proposal) {
        return !proposal.principal().isEmpty();
    }
}
