package io.fci.core.placement;

import io.fci.core.state.Copy;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Optional;

/// Decides when `fci rebuild` may erase a copy that a failover could promote.
///
/// An in-sync copy is erased only after the primary has dropped it from the set. Its own node cannot decide that: the
/// node may have been frozen, and its state may be from before a failover.
public final class RebuildSafety {
    private RebuildSafety() {}

    /// The data ID that the node's copy may erase now.
    public static Optional<String> erasable(State state, Group group, NodeName node) {
        return group.replication().copy(node).discard()
                .filter(_ -> !awaitsDrop(state, group, node) && obstacle(state, group, node).isEmpty());
    }

    /// Whether the copy is to be rebuilt, but stays intact and in sync until the primary drops it.
    public static boolean awaitsDrop(State state, Group group, NodeName node) {
        var copy = group.replication().copy(node);
        return Feature.CHECKED_REBUILDS.isIn(state) && copy.isInSync()
                && copy.discard().equals(Optional.of(copy.dataId())) && !CopyStates.policy(group).asynchronous();
    }

    /// Why the requested rebuild of the copy has to wait; empty if there is none, or it may proceed.
    public static Optional<Message> obstacle(State state, Group group, NodeName node) {
        boolean inSync = awaitsDrop(state, group, node);
        if (!inSync && !isIntactAsynchronous(state, group, group.replication().copy(node))) {
            return Optional.empty();
        }
        if (!primaryServes(state, group)) {
            return Optional.of(MessageCode.PRIMARY_DOES_NOT_SERVE.of(group.name()));
        }
        int needed = CopyStates.minCopies(state, group);
        long remaining = 1 + group.replication().inSync().stream()
                .filter(other -> !other.equals(node) && isDependable(state, group, other)).count();
        return inSync && remaining < needed
                ? Optional.of(MessageCode.DATA_NEEDS_NODE.of(group.name(), needed, remaining))
                : Optional.empty();
    }

    private static boolean isIntactAsynchronous(State state, Group group, Copy copy) {
        return Feature.CHECKED_REBUILDS.isIn(state) && copy.discard().equals(Optional.of(copy.standing().dataId()))
                && CopyStates.policy(group).asynchronous() && copy.standing().isIntact();
    }

    /// The role is online only after a commit of the new primary has returned.
    private static boolean primaryServes(State state, Group group) {
        return group.resource(group.spec().role().orElseThrow().name()).phase() == ResourceState.Phase.ONLINE
                && group.owner()
                        .filter(owner -> owner.intent() instanceof Ownership.Intent.Run
                                && state.nodes().get(owner.node()).reports())
                        .flatMap(owner -> CopyStates.report(state, group, owner.node()))
                        .filter(report -> report.phase() == CopyReport.Phase.PRIMARY
                                && !report.details().commitsWait() && !report.details().isImpaired())
                        .isPresent();
    }

    private static boolean isDependable(State state, Group group, NodeName standby) {
        return CopyStates.isCurrentStandby(state, group, standby) && state.nodes().get(standby).reports()
                && group.replication().copy(standby).discard().isEmpty() && !CopyStates.isDraining(state, standby)
                && !CopyStates.isImpaired(state, group, standby);
    }
}
