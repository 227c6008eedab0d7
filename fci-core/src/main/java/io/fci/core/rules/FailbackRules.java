package io.fci.core.rules;

import io.fci.core.placement.Failbacks;
import io.fci.core.state.Failback;
import io.fci.core.state.FailbackExclusions;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation.Cause;
import io.fci.core.state.Operation.Kind;
import java.util.Optional;
import java.util.SortedSet;

/// Groups go back by themselves to the node they prefer.
final class FailbackRules {
    private FailbackRules() {}

    /// Records that an operator has sent the group to the node.
    static Group requested(Turn turn, Group group, NodeName node) {
        return Feature.FAILBACK_EXCLUSIONS.isIn(turn.state())
                ? group.withExclusions(group.history().exclusions().afterRequest(node))
                : group;
    }

    /// The exclusions of a group that is about to be assigned to the node.
    static FailbackExclusions assigned(Turn turn, Group group, NodeName node) {
        var exclusions = group.history().exclusions();
        if (!Feature.FAILBACK_EXCLUSIONS.isIn(turn.state())) {
            return exclusions;
        }
        return Operations.running(turn, group).filter(operation -> operation.cause() == Cause.RESOURCE_FAILED)
                .flatMap(_ -> group.lastOwner()).map(exclusions::afterFailureOn).orElse(exclusions)
                .afterStartOn(group.spec(), node);
    }

    /// @param windows groups whose window is open
    static void due(Turn turn, SortedSet<GroupName> windows) {
        for (var name : turn.state().groups().keySet()) {
            var group = turn.group(name);
            var back = Failbacks.of(turn.state(), group).filter(r -> r.due() <= turn.now());
            if (back.isPresent()
                    && (group.spec().failback().mode() == Failback.Mode.IMMEDIATE || windows.contains(name))) {
                Moves.leave(turn, group, group.owner().orElseThrow(), Optional.of(back.get().to()), Kind.FAILBACK,
                        Cause.FAILBACK, MessageCode.PREFERRED_NODE_BACK.of(name, back.get().to()));
            }
        }
    }
}
