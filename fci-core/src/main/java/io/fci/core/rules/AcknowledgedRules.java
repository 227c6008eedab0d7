package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.command.Refusal;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.Group;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replication;
import java.util.Optional;

/// Maintains [Replication#acknowledged], the position of a recent acknowledged commit.
final class AcknowledgedRules {
    private AcknowledgedRules() {}

    static void record(Turn turn, Group group, Command.RecordCommit c) {
        CopyRules.requireVersion(group, c.version());
        var replication = group.replication();
        var position = new CopyPosition(replication.term().number(), c.offset());
        if (!replication.isPromoted() || !replication.isNewerThanAcknowledged(position)) {
            throw Refused.because(Refusal.Reason.STALE,
                    "that commit is not the latest of the primary of group " + group.name());
        }
        turn.put(group.withReplication(replication.withAcknowledged(Optional.of(position))));
    }

    /// Reports what the chosen copy lacks. Only an asynchronous group chooses such a copy.
    static void assigned(Turn turn, Group group, NodeName node, CopyReport report) {
        // An offset without a term may have been counted from a restart.
        report.offer().map(CopyReport.Offer::position)
                .filter(position -> position.term() > 0 && group.replication().lacksAcknowledged(position))
                .ifPresent(position -> CopyRules.event(turn, Event.Severity.WARNING, EventCode.WRITES_LOST, group, node,
                        MessageCode.WRITES_LOST,
                        group.replication().acknowledged().orElseThrow().offset() - position.offset()));
    }

    /// A position that is not in the new primary's history says nothing about its standbys.
    static Replication promoted(Replication replication, CopyPosition fork) {
        return replication.lacksAcknowledged(fork) ? replication.withAcknowledged(Optional.empty()) : replication;
    }
}
