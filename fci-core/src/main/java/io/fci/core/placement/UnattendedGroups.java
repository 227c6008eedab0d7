package io.fci.core.placement;

import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Chooses the groups that the guard of a node without a working daemon must stop. The choice is not stored, so a group
/// whose last possible successor fails before the guard is asked simply keeps running.
public final class UnattendedGroups {
    private UnattendedGroups() {}

    /// Highest priority first; empty unless the node is up and unattended.
    public static List<Group> toHandOver(State state, NodeName node) {
        if (state.node(node).flatMap(Node::unattended).isEmpty()) {
            return List.of();
        }
        var chosen = new ArrayList<Group>();
        var keys = new TreeSet<String>();
        state.groups().ownedBy(node).forEach(group -> {
            var intent = group.owner().orElseThrow().intent();
            var apart = group.spec().apart();
            var copy = ChildGroups.on(state, group, node).filter(child -> child.owner().isPresent());
            if (copy.isPresent()) {
                // Only a daemon can demote the copy, so the guard has to stop it before another one is promoted.
                if (intent instanceof Intent.Stop || (mayLeave(group, intent) && hasSuccessor(state, group, node))) {
                    chosen.add(copy.get());
                }
            } else if (mustStop(intent) || blocksPromotion(state, group, node)) {
                chosen.add(group);
            } else if (mayLeave(group, intent) && hasSuccessor(state, group, node)
            // Two groups that are kept apart may count on the same free node, so they leave one at a time.
                    && (apart.soft() || apart.keys().stream().noneMatch(keys::contains))) {
                chosen.add(group);
                keys.addAll(apart.keys());
            }
        });
        return chosen.stream().distinct().toList();
    }

    /// Whether it is a copy that has outlived its primary role, and that a standby is waiting to replace.
    private static boolean blocksPromotion(State state, Group group, NodeName node) {
        return group.name().isChild() && state.group(group.name().root())
                .filter(parent -> parent.desired() == Group.Desired.ONLINE
                        && CopyStates.undemoted(state, parent).equals(Optional.of(node))
                        && CopyEligibility.starting(state, parent).stream()
                                .anyMatch(other -> !other.equals(node)
                                        && CopyStates.isCurrentStandby(state, parent, other)))
                .isPresent();
    }

    /// A stop without a target was ordered whether or not the group can start elsewhere.
    private static boolean mustStop(Intent intent) {
        return intent instanceof Intent.Stop(var next)
                && !(next instanceof Next.Assign assign && assign.target().isPresent());
    }

    private static boolean mayLeave(Group group, Intent intent) {
        return intent instanceof Intent.Stop
                || (group.spec().startsByItself() && group.holds().locked().isEmpty() && !group.hasOutsideService());
    }

    private static boolean hasSuccessor(State state, Group group, NodeName owner) {
        return StartOrder.firstNotOnline(state, group.spec()).isEmpty()
                && Placement.best(state, group.name(), group.spec(), List.of(owner)).isPresent();
    }
}
