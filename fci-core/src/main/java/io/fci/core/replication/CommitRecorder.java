package io.fci.core.replication;

import io.fci.core.command.Command;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.Optional;

/// Decides, on the owner, when the log gets the position of the last acknowledged commit.
final class CommitRecorder {
    /// Each record is written to the disks of all nodes.
    static final long INTERVAL_MILLIS = 3_000;

    private long dueAt = Long.MIN_VALUE;

    /// The caller has to propose the result.
    Optional<Command.OfCopies> next(State state, Group group, NodeName self, CopyStatus status, long now) {
        var replication = group.replication();
        if (now < dueAt || !Feature.ACKNOWLEDGED_POSITIONS.isIn(state) || !replication.isPromoted()) {
            return Optional.empty();
        }
        var record = status.primary()
                .filter(primary -> group.owner()
                        .filter(owner -> owner.node().equals(self) && owner.epoch() == primary.epoch()).isPresent())
                .map(CopyStatus.Primary::lastCommit)
                .filter(offset -> offset > 0
                        && replication.isNewerThanAcknowledged(
                                new CopyPosition(replication.term().number(), offset))).<Command.OfCopies>map(
                                        offset -> new Command.RecordCommit(group.name(), self, replication.version(),
                                                offset));
        dueAt = record.isPresent() ? now + INTERVAL_MILLIS : dueAt;
        return record;
    }
}
