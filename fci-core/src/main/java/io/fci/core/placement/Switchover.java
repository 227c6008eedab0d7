package io.fci.core.placement;

import io.fci.core.placement.Finding.Rule;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyReport.Phase;
import io.fci.core.state.Drain;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.Group;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Optional;

/// A planned change of an asynchronous primary loses no write: its successor must have reached its [FinalPosition].
/// If no standby has, the former primary continues, or the group waits for it.
public final class Switchover {
    private Switchover() {}

    /// Empty unless the group is between two primaries, and the former one can still supply its last writes.
    public static Optional<FinalPosition> required(State state, Group group) {
        var end = group.replication().term().end();
        if (end.isEmpty() || group.owner().isPresent() || !CopyStates.policy(group).asynchronous()) {
            return Optional.empty();
        }
        return group.lastOwner().filter(former -> ChildGroups.on(state, group, former).isPresent())
                .flatMap(former -> end.filter(each -> each.persistence() != FinalPosition.Persistence.NONE
                        || keepsItsMemory(state, group, former)));
    }

    /// A copy that has restarted reports no final position.
    private static boolean keepsItsMemory(State state, Group group, NodeName former) {
        return !Shutdown.isMarked(state, state.nodes().get(former)) && CopyStates.report(state, group, former)
                .filter(report -> report.phase() == Phase.STANDBY && report.details().end().isPresent()).isPresent();
    }

    /// Why the copy cannot be the next primary; empty if the final position does not decide that.
    static Optional<Finding> finding(State state, Group group, NodeName node) {
        var end = required(state, group);
        if (end.isEmpty()) {
            return Optional.empty();
        }
        var former = group.lastOwner().orElseThrow();
        var offer = offer(state, group, node);
        if (node.equals(former)) {
            return Optional.of(new Finding(Rule.COPY_STARTING, MessageCode.HAS_NO_POSITION.of(), ""))
                    .filter(_ -> offer.isEmpty() && runs(state, group, node));
        }
        if (offer.isEmpty()) {
            var doubt = MessageCode.MAY_LACK_LAST_WRITES.of(former);
            return runs(state, group, node)
                    ? Optional.of(new Finding(Rule.COPY_STARTING, doubt, ""))
                    : ChildGroups.on(state, group, node).filter(child -> !ChildGroups.isExpected(state, child))
                            .map(_ -> new Finding(Rule.NO_COMPLETE_COPY, doubt, ""));
        }
        if (!end.get().isKnown()) {
            return Optional.of(new Finding(runs(state, group, former) ? Rule.COPY_STARTING : Rule.NO_COMPLETE_COPY,
                    MessageCode.MAY_LACK_LAST_WRITES.of(former), ""));
        }
        return Optional.of(new Finding(Rule.NO_COMPLETE_COPY, MessageCode.LACKS_LAST_WRITES.of(former), ""))
                .filter(_ -> !end.get().isReachedBy(offer.get()));
    }

    /// Whether the former primary may continue although its node is paused, because no standby has its last writes.
    static boolean overridesPause(State state, Group group, Node node) {
        return required(state, group).filter(end -> group.lastOwner().equals(Optional.of(node.name()))
                && CopyStates.report(state, group, node.name()).flatMap(report -> report.details().end()).isPresent()
                && runs(state, group, node.name()) && !mayBeStopped(state, group, node)
                && group.replication().copies().keySet().stream().filter(other -> !other.equals(node.name()))
                        .flatMap(other -> offer(state, group, other).stream()).noneMatch(end::isReachedBy))
                .isPresent();
    }

    /// Whether the primary has to leave the node even if no standby can take over without a loss. A shutdown cannot be
    /// refused. A forced drain stops a group that has no standby, but does not trade writes for a place to run.
    private static boolean mayBeStopped(State state, Group group, Node node) {
        return Shutdown.isMarked(state, node) || (node.pauseState().draining().filter(Drain::force).isPresent()
                && group.replication().copies().keySet().stream().noneMatch(
                        other -> !other.equals(node.name()) && CopyStates.isCurrentStandby(state, group, other)));
    }

    /// Whether the former primary's copy must keep running: until the log has its final position, and then until a
    /// successor is chosen.
    public static boolean needsCopy(State state, Group group, Node node) {
        if (!CopyStates.keepsLastWrites(state, group) || group.owner().isPresent()
                || group.desired() == Group.Desired.OFFLINE || !group.lastOwner().equals(Optional.of(node.name()))) {
            return false;
        }
        return (node.reports() && CopyStates.isIn(state, group, node.name(), Phase.PRIMARY))
                || (group.deferredStart().isPresent() && required(state, group).isPresent()
                        && !Shutdown.isMarked(state, node));
    }

    private static boolean runs(State state, Group group, NodeName node) {
        return CopyStates.isIn(state, group, node, Phase.STANDBY)
                || CopyStates.isIn(state, group, node, Phase.STARTING);
    }

    private static Optional<CopyReport.Offer> offer(State state, Group group, NodeName node) {
        return CopyStates.report(state, group, node).flatMap(CopyReport::offer);
    }
}
