package io.fci.core.placement;

import io.fci.core.state.ChildGroups;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.Ownership.Unowned;
import io.fci.core.state.RequirementState;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import io.fci.core.status.CopyStates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Where a group goes, among the nodes that may run it ([Verdicts]). A function of the state alone, so that it can be
/// explained; each choice is the first of an order that can be shown.
public final class Placement {
    public static final Comparator<Group> BY_PRIORITY = Comparator.<Group>comparingInt(g -> -g.spec().priority())
            .thenComparing(Group::name);

    private Placement() {}

    /// In the order in which they are placed, and leave, when several have to: by priority, highest first, then by name.
    public static List<Group> inOrder(State state) {
        return state.groups().values().stream()
                .sorted(BY_PRIORITY)
                .toList();
    }

    public static boolean eligible(State state, GroupName group, GroupSpec spec, NodeName node) {
        return state.node(node).map(n -> Verdicts.of(state, n, group, spec).eligible()).orElse(false);
    }

    public static boolean eligible(State state, Group group, NodeName node) {
        return eligible(state, group.name(), group.spec(), node);
    }

    /// For a move without a target and for a first start: the top of the preferred list, then the node that owns the
    /// fewest groups, then by name.
    public static Optional<NodeName> best(State state, GroupName group, GroupSpec spec, List<NodeName> avoid) {
        return bestFirst(state, group, spec, avoid).stream().findFirst();
    }

    private static List<NodeName> bestFirst(State state, GroupName group, GroupSpec spec, List<NodeName> avoid) {
        var candidates = candidates(state, group, spec, avoid);
        var order = new ArrayList<>(spec.preferredNodes());
        order.retainAll(candidates);
        for (var node : fewestGroupsFirst(state, group, candidates)) {
            if (!order.contains(node)) {
                order.add(node);
            }
        }
        return lastResortsLast(state, group, spec, order);
    }

    /// Where a start goes when nobody said: where it was last, else the best node.
    public static Optional<NodeName> home(State state, Group group) {
        return homeFirst(state, group).stream().findFirst();
    }

    private static List<NodeName> homeFirst(State state, Group group) {
        var order = new ArrayList<>(group.deferredStart().flatMap(RequirementState.DeferredStart::target)
                .or(group::lastOwner).filter(node -> eligible(state, group, node)).stream().toList());
        var home = order.stream().findFirst();
        order.addAll(bestFirst(state, group.name(), group.spec(), order));
        return PreferenceRanking.ranked(state, group.name(), group.spec(), order, home);
    }

    /// After a failed resource: the next node in rotation, so that every node gets its turn. After a lost node: the
    /// next preferred node or, if the group prefers none, the node with the fewest groups.
    public static Optional<NodeName> afterFailure(State state, GroupName group, GroupSpec spec, NodeName owner,
            boolean nodeLost) {
        return successors(withoutPrimary(state, group, owner), group, spec, owner, nodeLost).stream().findFirst();
    }

    /// A primary that no longer serves may be replaced by a copy that lags behind it.
    private static State withoutPrimary(State state, GroupName group, NodeName owner) {
        return Feature.LOSSLESS_SWITCHOVERS.isIn(state) ? withoutCopy(state, group, owner) : state;
    }

    private static List<NodeName> successors(State state, GroupName group, GroupSpec spec, NodeName owner,
            boolean nodeLost) {
        if (!nodeLost) {
            return lastResortsLast(state, group, spec, inRotation(state, group, spec, owner));
        }
        return lastResortsLast(state, group, spec, spec.preferredNodes().isEmpty()
                ? fewestGroupsFirst(state, group, candidates(state, group, spec, List.of(owner)))
                : preferredFirst(state, group, spec, owner));
    }

    /// After the owner has lost the network of the group's clients.
    public static Optional<NodeName> afterIsolation(State state, GroupName group, GroupSpec spec, NodeName owner) {
        var order = preferredFirst(withoutPrimary(state, group, owner), group, spec, owner);
        return lastResortsLast(state, group, spec, order).stream().findFirst();
    }

    private static List<NodeName> preferredFirst(State state, GroupName group, GroupSpec spec, NodeName owner) {
        var order = new ArrayList<>(inRotation(state, group, spec, owner));
        if (Feature.PREFERRED_NODES_FIRST.isIn(state)) {
            // The sort is stable, so both parts stay in rotation.
            order.sort(Comparator.comparing(node -> !spec.preferredNodes().contains(node)));
        }
        return order;
    }

    /// The eligible nodes that follow the owner in a fixed cycle: preferred nodes, then the others by name.
    static List<NodeName> inRotation(State state, GroupName group, GroupSpec spec, NodeName owner) {
        var candidates = candidates(state, group, spec, List.of(owner));
        var walk = new ArrayList<>(spec.preferredNodes());
        state.nodes().keySet().stream().filter(n -> !walk.contains(n)).forEach(walk::add);
        int start = walk.indexOf(owner);
        var order = new ArrayList<NodeName>();
        for (int i = 1; i <= walk.size(); i++) {
            var node = walk.get(Math.floorMod(start + i, walk.size()));
            if (candidates.contains(node)) {
                order.add(node);
            }
        }
        return order;
    }

    /// Where it would go now, best first: of a group with an owner, if that node were lost; of another, if it started.
    public static List<NodeName> next(State state, Group group) {
        return group.owner()
                .map(owner -> successors(state, group.name(), group.spec(), owner.node(), true))
                .orElseGet(() -> homeFirst(state, group));
    }

    /// Like [#next], but a group that waits to fail over gets the order that applies when its wait ends.
    public static List<NodeName> expected(State state, Group group) {
        return group.waiting()
                // After a recovery no node counts as the lost owner.
                .filter(waiting -> waiting.suspects().isEmpty())
                .filter(waiting -> waiting.next().equals(new Next.Assign(Optional.empty(), Optional.empty())))
                .map(waiting -> successors(state, group.name(), group.spec(), waiting.node(), true))
                .orElseGet(() -> next(state, group));
    }

    /// Nodes that could take the group if its owner were lost now, the one that would first; empty: it has no redundancy.
    public static List<NodeName> standby(State state, Group group) {
        if (group.owner().filter(owner -> (group.hasOutsideService() && group.takeover() == Takeover.LEASE)
                || !Majority.remains(state, List.of(owner.node())) || MemberOffers.waitsAfterOwnerLoss(state, group))
                .isPresent()) {
            return List.of();
        }
        var nodes = afterOwnerLoss(state, group);
        return CopyStates.keepsLastWrites(state, group) ? PrimaryChoice.contenders(state, group, nodes) : nodes;
    }

    /// Like [#expected], but may name a node that is not eligible yet: a required standby is lost with the owner,
    /// and if it is the last one, the primary meets the requirement. A lagging copy may replace a lost primary.
    public static List<NodeName> afterOwnerLoss(State state, Group group) {
        var remaining = state;
        if (group.owner().isPresent()) {
            var owner = group.owner().get().node();
            remaining = withoutCopy(remaining, group.name(), owner);
            for (var requirement : group.spec().localRequirements()) {
                remaining = withoutCopy(remaining, requirement.group(), owner);
            }
        }
        return expected(remaining, group);
    }

    /// The state in which the node's copy of a replicated group has stopped.
    private static State withoutCopy(State state, GroupName group, NodeName node) {
        return state.group(group).filter(each -> each.spec().role().isPresent())
                .flatMap(each -> ChildGroups.on(state, each, node))
                .map(copy -> state.withGroups(state.groups().with(copy.withOwnership(new Unowned(Optional.empty())))))
                .orElse(state);
    }

    /// The same of a group that there is not yet.
    public static List<NodeName> standbyOf(State state, GroupName group, GroupSpec spec) {
        return bestFirst(state, group, spec, List.of());
    }

    private static List<NodeName> candidates(State state, GroupName group, GroupSpec spec, List<NodeName> avoid) {
        var candidates = new ArrayList<NodeName>();
        for (var node : state.nodes().values()) {
            if (!avoid.contains(node.name()) && Verdicts.of(state, node, group, spec).eligible()) {
                candidates.add(node.name());
            }
        }
        return candidates;
    }

    /// Preferences outrank every other order.
    private static List<NodeName> lastResortsLast(State state, GroupName group, GroupSpec spec, List<NodeName> order) {
        return PreferenceRanking.ranked(state, group, spec, neighboursLast(state, group, spec, order),
                Optional.empty());
    }

    /// Nodes beside whose groups it should not run come after all others, in the same order.
    private static List<NodeName> neighboursLast(State state, GroupName group, GroupSpec spec, List<NodeName> order) {
        if (!spec.apart().soft()) {
            return order;
        }
        var last = order.stream()
                .filter(node -> Verdicts.of(state, state.nodes().get(node), group, spec).lastResort())
                .toList();
        return Stream.concat(order.stream().filter(node -> !last.contains(node)), last.stream()).toList();
    }

    private static List<NodeName> fewestGroupsFirst(State state, GroupName self, List<NodeName> candidates) {
        if (candidates.size() < 2) {
            return candidates;
        }
        boolean onTheirWay = Feature.COUNTED_ON_THEIR_WAY.isIn(state);
        var own = state.group(self).flatMap(Group::destination);
        var counts = new TreeMap<NodeName, Integer>();
        for (var node : candidates) {
            counts.put(node, onTheirWay
                    ? state.groups().countBoundFor(node) - (own.filter(node::equals).isPresent() ? 1 : 0)
                    : state.groups().countOwnedBy(node));
        }
        var order = new ArrayList<>(counts.keySet());
        // The sort is stable, so those with as many stay by name.
        order.sort(Comparator.comparingInt(counts::get));
        return order;
    }
}
