package io.fci.core.placement;

import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Replicated;
import io.fci.core.state.RequirementState;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Chooses the next primary among the eligible copies. Any of them is safe. The one with the most data is preferred,
/// because a standby that is ahead of the primary has to be rewound.
public final class PrimaryChoice {
    private static final long OFFER_WAIT_MILLIS = 2_000;
    /// For an asynchronous standby that runs, and may have writes that the others lack.
    private static final long SILENT_WAIT_MILLIS = 10_000;
    /// A former primary that still runs answers stale reads, so it gets the time that a demotion may take.
    private static final long DEMOTION_WAIT_MILLIS = 10_000;
    /// After this the group is reported as blocked. It still starts when a copy is ready.
    private static final long START_WAIT_MILLIS = 60_000;

    private PrimaryChoice() {}

    /// In the order of placement.
    ///
    /// @param group as it is stored
    public static List<NodeName> candidates(State state, Group group) {
        return Placement.next(state, group).stream()
                .filter(node -> CopyStates.isIn(state, group, node, CopyReport.Phase.STANDBY)).toList();
    }

    public static Optional<NodeName> winner(State state, Group group) {
        Comparator<NodeName> order = Comparator
                .comparing(node -> group.replication().term().avoid().equals(Optional.of(node)));
        Comparator<NodeName> working = Comparator.comparing(node -> CopyStates.isImpaired(state, group, node));
        Comparator<NodeName> furthest = Comparator.comparing(
                node -> CopyStates.offer(state, group, node).map(CopyReport.Offer::position)
                        .orElse(CopyPosition.UNKNOWN),
                Comparator.reverseOrder());
        if (CopyStates.keepsLastWrites(state, group)) {
            var members = MemberOffers.of(state, group);
            return candidates(state, group).stream().min(furthest.thenComparing(node -> !members.winsTies(node))
                    .thenComparing(working).thenComparing(order));
        }
        // Only an asynchronous group loses writes by choosing a copy that is behind.
        return candidates(state, group).stream().min(CopyStates.policy(group).asynchronous()
                ? order.thenComparing(furthest).thenComparing(working)
                : working.thenComparing(order).thenComparing(node -> hasBacklog(state, group, node))
                        .thenComparing(furthest)
                        .thenComparing(
                                node -> CopyStates.hasFault(state, group, node, CopyFacts.Fault.SLOT_NOT_READY)));
    }

    /// Clients wait for the replay, but not for the rewind of a standby that is ahead.
    private static boolean hasBacklog(State state, Group group, NodeName node) {
        return Feature.SERVICE_WARNINGS.isIn(state)
                && CopyStates.report(state, group, node).filter(each -> each.details().backlogBytes() > 0).isPresent();
    }

    /// Those of `nodes` that are expected to be the [#winner]: an impaired synchronous copy loses to any other,
    /// whatever its data. So does one with a replay backlog among the rest. An asynchronous copy that is catching up
    /// wins only if it turns out to have as much data.
    public static List<NodeName> contenders(State state, Group group, List<NodeName> nodes) {
        if (group.spec().role().isEmpty()) {
            return nodes;
        }
        if (CopyStates.policy(group).asynchronous()) {
            return without(nodes, node -> CopyStates.isCatchingUp(state, group, node));
        }
        return without(without(nodes, node -> CopyStates.isImpaired(state, group, node)),
                node -> hasBacklog(state, group, node));
    }

    /// All of them if none would remain.
    private static List<NodeName> without(List<NodeName> nodes, Predicate<NodeName> worse) {
        var rest = nodes.stream().filter(worse.negate()).toList();
        return rest.isEmpty() ? nodes : rest;
    }

    /// Whether waiting longer would not change the choice.
    public static boolean areComplete(State state, Group group) {
        var candidates = candidates(state, group);
        if (candidates.isEmpty() || hasPrimary(state, group) || awaitsLastPrimary(state, group)
                || candidates.stream().anyMatch(node -> CopyStates.offer(state, group, node).isEmpty())) {
            return false;
        }
        if (CopyStates.policy(group).asynchronous()) {
            // The positions are all that limits the loss.
            return CopyEligibility.starting(state, group).isEmpty() && MemberOffers.of(state, group).silent().isEmpty();
        }
        var inSync = group.replication().inSync();
        return inSync.stream().filter(node -> CopyStates.offer(state, group, node).isPresent()).count() >= Math.min(
                inSync.size(),
                CopyStates.minCopies(state, group));
    }

    /// A planned start on the last primary's node keeps that host's slots and access rules, so it waits for that copy
    /// for as long as it is starting, unless its volume hangs.
    public static boolean awaitsLastPrimary(State state, Group group) {
        var target = group.deferredStart().flatMap(RequirementState.DeferredStart::target);
        if (!Feature.RESTARTS_IN_PLACE.isIn(state) || target.isEmpty() || !target.equals(group.lastOwner())) {
            return false;
        }
        boolean planned = group.replication().restartsInPlace()
                || (group.spec().replicated().orElseThrow().engine() instanceof Replicated.Postgresql
                        && state.operation(group.operation()).filter(operation -> operation.isRunning()
                                && operation.kind() == Operation.Kind.ONLINE
                                && operation.cause() == Operation.Cause.REQUESTED).isPresent());
        return planned && state.node(target.get()).filter(Node::reports).isPresent()
                && ChildGroups.on(state, group, target.get()).filter(child -> !volumeHangs(group, child))
                        .filter(child -> ChildGroups.isExpected(state, child) && CopyStates.failure(child).isEmpty()
                                && (CopyStates.offer(state, group, target.get()).isEmpty()
                                        || RollingUpdate.isOutdated(group, child)))
                        .isPresent();
    }

    /// Unlike in [CopyStates#isStalled], a copy that is ordered to stop counts: its volume may keep it from exiting.
    private static boolean volumeHangs(Group group, Group child) {
        return child.owner().flatMap(owner -> group.replication().copy(owner.node()).report()
                .filter(last -> last.epoch() == owner.epoch() && last.details().volume() == CopyReport.Volume.STALLED))
                .isPresent();
    }

    private static boolean hasPrimary(State state, Group group) {
        return state.nodes().values().stream()
                .anyMatch(
                        node -> node.reports() && CopyStates.isIn(state, group, node.name(), CopyReport.Phase.PRIMARY));
    }

    /// @param since cluster time at which the wait began
    static long deadline(State state, Group group, long since) {
        var members = MemberOffers.of(state, group);
        if (winner(state, group).filter(members::allowPromotionOf).isEmpty() || awaitsLastPrimary(state, group)) {
            return since + START_WAIT_MILLIS;
        }
        if (!members.silent().isEmpty()) {
            return Math.clamp(members.qualifiedAt().orElse(since), since, since + START_WAIT_MILLIS)
                    + SILENT_WAIT_MILLIS;
        }
        var first = candidates(state, group).stream().mapToLong(node -> group.replication().copy(node).reportedAt())
                .min();
        return Math.max(since, first.orElseThrow())
                + (hasPrimary(state, group) ? DEMOTION_WAIT_MILLIS : OFFER_WAIT_MILLIS);
    }
}
