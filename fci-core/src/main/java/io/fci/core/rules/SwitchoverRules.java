package io.fci.core.rules;

import io.fci.core.placement.Finding;
import io.fci.core.placement.Shutdown;
import io.fci.core.placement.Verdicts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Drain;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Replication;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Optional;

/// Keeps the final position that [io.fci.core.placement.Switchover] demands of the next primary.
final class SwitchoverRules {
    private SwitchoverRules() {}

    /// @param group with the node's previous report
    static Replication.Term reported(Turn turn, Group group, NodeName node, CopyReport report) {
        var term = group.replication().term();
        if (!CopyStates.keepsLastWrites(turn.state(), group) || !group.lastOwner().equals(Optional.of(node))) {
            return term;
        }
        var copy = group.replication().copy(node);
        var demoted = report.details().end().filter(end -> end.position().term() == term.number()
                && !copy.report().flatMap(last -> last.details().end()).equals(Optional.of(end))
                && isPlanned(turn, group, node));
        boolean starts = report.phase() == CopyReport.Phase.STARTING || report.phase() == CopyReport.Phase.STOPPED;
        return term.withEnd(demoted.or(term::end).filter(_ -> starts || report.dataId().equals(copy.dataId()))
                .flatMap(end -> report.offer().map(offer -> confirmed(end, offer)).orElse(Optional.of(end))));
    }

    /// After a failure the group may lose writes, and must not wait for its former primary. An offline group stops all
    /// its copies before they could report their positions.
    private static boolean isPlanned(Turn turn, Group group, NodeName former) {
        var cause = Operations.running(turn, group).map(Operation::cause).orElse(Operation.Cause.REQUESTED);
        boolean preference = cause == Operation.Cause.REQUIREMENT_FAILED
                && Verdicts.of(turn.state(), turn.state().nodes().get(former), group.name(), group.spec()).findings()
                        .stream().noneMatch(finding -> finding.rule() == Finding.Rule.REQUIREMENT_FAILED);
        return group.desired() == Group.Desired.ONLINE && (cause.isPlanned() || preference);
    }

    /// Empty if the former primary has lost its last writes. A restarted copy may know its offset but not its term.
    private static Optional<FinalPosition> confirmed(FinalPosition end, CopyReport.Offer offer) {
        if (!end.isKnown() && offer.position().term() == end.position().term()) {
            return Optional.of(new FinalPosition(offer.position(), end.persistence()));
        }
        return Optional.of(end).filter(_ -> end.persistence() == FinalPosition.Persistence.ALWAYS
                || offer.position().offset() >= end.position().offset());
    }

    /// Whether this drain has moved the group once already. Each repetition would be another outage.
    static boolean hasReturned(State state, Group group, Drain drain) {
        return CopyStates.keepsLastWrites(state, group) && state.operation(group.operation().orElse(-1))
                .filter(move -> move.cause() == Operation.Cause.NODE_DRAINED
                        && move.id() > drain.operation().orElse(Long.MAX_VALUE))
                .isPresent();
    }

    /// Whether even a forced drain leaves the primary where it is, because a standby would replace it with less data.
    static boolean awaitsStandby(State state, Group group, Node node) {
        return !Shutdown.isMarked(state, node) && CopyStates.keepsLastWrites(state, group) && group.replication()
                .copies().keySet().stream().anyMatch(other -> CopyStates.isCatchingUp(state, group, other));
    }
}
