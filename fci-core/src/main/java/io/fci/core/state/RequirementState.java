package io.fci.core.state;

import java.util.Optional;
import java.util.SortedMap;

/// The requirement results of a group, and the start that waits for them.
///
/// @param results by node, then by position in [GroupSpec#requires]
public record RequirementState(SortedMap<NodeName, SortedMap<Integer, RequirementResult>> results,
        Optional<DeferredStart> deferred) {
    public static final RequirementState NONE = new RequirementState(Sorted.empty(), Optional.empty());

    public RequirementState {
        results = Sorted.copyOf(results);
    }

    /// The group has no owner yet, and its operation waits.
    ///
    /// @param since cluster time in milliseconds
    /// @param target the node that was already chosen
    public record DeferredStart(long since, Optional<NodeName> target, Awaits awaits) {
        public DeferredStart(long since, Optional<NodeName> target) {
            this(since, target, Awaits.REQUIREMENTS);
        }
    }

    /// The names are stored.
    public enum Awaits {
        /// First results, or a required group.
        REQUIREMENTS,
        /// The next incarnation of the target, which owned the group until a common outage.
        OWNER,
        /// [SuspensionState#startsFrom].
        RECOVERY,
        /// The positions of the copies of replicated data.
        OFFERS
    }

    /// Includes the results of earlier incarnations.
    public SortedMap<Integer, RequirementResult> resultsOf(NodeName node) {
        return results.getOrDefault(node, Sorted.empty());
    }

    public RequirementState withResult(NodeName node, int index, RequirementResult result) {
        return new RequirementState(Sorted.with(results, node, Sorted.with(resultsOf(node), index, result)), deferred);
    }

    public RequirementState withDeferred(Optional<DeferredStart> next) {
        return next.equals(deferred) ? this : new RequirementState(results, next);
    }

    public RequirementState without(NodeName node) {
        return new RequirementState(Sorted.without(results, node), deferred
                .map(start -> new DeferredStart(start.since(), start.target().filter(to -> !to.equals(node)),
                        start.awaits())));
    }

    /// Keeps the results of targets that are still checked, so that a new interval costs the group no standby.
    RequirementState afterUpdate(GroupSpec before, GroupSpec after) {
        if (results.isEmpty()) {
            return this;
        }
        var next = NONE.withDeferred(deferred);
        for (var requirement : after.nodeRequirements()) {
            int from = before.indexOfCheck(requirement);
            for (var node : results.keySet()) {
                var result = resultsOf(node).get(from);
                if (result != null && after.mayRunOn(node)) {
                    next = next.withResult(node, after.indexOfCheck(requirement), result);
                }
            }
        }
        return next;
    }
}
