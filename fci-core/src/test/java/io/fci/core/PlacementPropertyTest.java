package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.explain.Explain;
import io.fci.core.placement.Placement;
import io.fci.core.reconcile.Orders;
import io.fci.core.state.Dependencies;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Life;
import io.fci.core.state.Networks;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.PauseState;
import io.fci.core.state.RequirementState;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/// Where groups go, in every state that a cluster can reach.
class PlacementPropertyTest {
    @Property(edgeCases = EdgeCasesMode.NONE)
    void onlyEligibleNodesAreChosen(@ForAll("states") State state) {
        for (var group : state.groups().values()) {
            for (var node : state.nodes().keySet()) {
                for (var choice : List.of(Placement.best(state, group.name(), group.spec(), List.of(node)),
                        Placement.afterFailure(state, group.name(), group.spec(), node, true),
                        Placement.afterFailure(state, group.name(), group.spec(), node, false))) {
                    assertThat(choice).isNotEqualTo(Optional.of(node));
                    choice.ifPresent(chosen -> assertThat(mayRun(state, group, chosen)).isTrue());
                    assertThat(choice.isPresent()).isEqualTo(state.nodes().keySet().stream()
                            .anyMatch(other -> !other.equals(node) && mayRun(state, group, other)));
                }
            }
        }
    }

    private static boolean mayRun(State state, Group group, NodeName name) {
        var spec = group.spec();
        var node = state.nodes().get(name);
        boolean possible = spec.possibleNodes().isEmpty() || spec.possibleNodes().contains(name);
        boolean inNetwork = node.networks().isEmpty() || spec.resources().stream()
                .noneMatch(r -> r.kind() instanceof ResourceKind.Address)
                || node.networks().contains("10.77.0.0/24")
                // With an address for each of the two networks there are.
                || spec.resource(new ResourceName("two")).isPresent();
        boolean tunnels = node.tunnels() || spec.resources().stream()
                .noneMatch(r -> r.kind() instanceof ResourceKind.Ipv6Tunnel);
        boolean pinnedElsewhere = group.hasUntrackedWork() && !runsOn(group, name);
        return possible && tunnels && !pinnedElsewhere && node.life() instanceof Life.Up && node.quiet().isEmpty()
                && node.unattended().isEmpty()
                && node.pauseState() instanceof PauseState.Open && inNetwork && group.lacksOf(name).isEmpty()
                && (spec.apart().soft() || alone(state, group, name));
    }

    /// No group on that node shares an anti-affinity key with this one.
    private static boolean alone(State state, Group group, NodeName node) {
        return state.groups().values().stream()
                .filter(other -> other != group && (runsOn(other, node) || goesTo(state, other, node)))
                .flatMap(other -> other.spec().apart().keys().stream())
                .noneMatch(group.spec().apart().keys()::contains);
    }

    private static boolean runsOn(Group group, NodeName node) {
        return group.owner().filter(o -> o.node().equals(node)).isPresent();
    }

    /// It stops, or waits for certainty, to start there next.
    private static boolean goesTo(State state, Group group, NodeName node) {
        var next = switch (group.ownership()) {
            case Ownership.Unowned _ -> null;
            case Ownership.Waiting waiting -> waiting.next();
            case Ownership.Owned owned -> owned.intent() instanceof Ownership.Intent.Stop(var then) ? then : null;
        };
        return Feature.COUNTED_ON_THEIR_WAY.isIn(state) && next instanceof Ownership.Next.Assign(var target, var _)
                && target.equals(Optional.of(node));
    }

    @Property(edgeCases = EdgeCasesMode.NONE)
    void theTopOfThePreferredListComesFirstThenTheNodeWithTheFewestGroups(@ForAll("states") State state) {
        for (var group : state.groups().values()) {
            var best = Placement.best(state, group.name(), group.spec(), List.of());
            var able = state.nodes().keySet().stream().filter(n -> mayRun(state, group, n)).toList();
            var first = able.stream().filter(n -> alone(state, group, n)).toList();
            if (!first.isEmpty()) {
                able = first;
            }
            var preferred = group.spec().preferredNodes().stream().filter(able::contains).findFirst();
            if (preferred.isPresent()) {
                assertThat(best).isEqualTo(preferred);
            } else {
                var others = able;
                best.ifPresent(
                        chosen -> assertThat(others).allSatisfy(other -> assertThat(groupsOf(state, group, other))
                                .isGreaterThanOrEqualTo(groupsOf(state, group, chosen))));
            }
        }
    }

    /// It walks on from where the group is and around the end, so that a group that fails everywhere visits every node.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void failuresWalkThroughEveryNodeThatMayRunTheGroup(@ForAll("states") State state) {
        for (var group : state.groups().values()) {
            var able = state.nodes().keySet().stream().filter(n -> mayRun(state, group, n)).toList();
            if (able.isEmpty() || !group.spec().apart().keys().isEmpty()) {
                continue;
            }
            var visited = new ArrayList<NodeName>();
            var at = able.getFirst();
            for (int i = 0; i < able.size(); i++) {
                visited.add(at);
                at = Placement.afterFailure(state, group.name(), group.spec(), at, false).orElse(at);
            }
            assertThat(visited).containsExactlyInAnyOrderElementsOf(able);
        }
    }

    @Property(edgeCases = EdgeCasesMode.NONE)
    void standbyNodesAreTheOthersThatMayRunIt(@ForAll("states") State state) {
        for (var group : state.groups().values()) {
            var owner = group.owner().map(Ownership.Owned::node);
            boolean stops = owner.isPresent() && state.nodes().values().stream().filter(n -> n.voter() && n.isUp()
                    && n.quiet().isEmpty() && n.unattended().isEmpty() && !owner.get().equals(n.name()))
                    .count() < state.majority();
            if (stops || (owner.isPresent() && group.hasOutsideService() && group.takeover() == Takeover.LEASE)) {
                assertThat(Placement.standby(state, group)).as("everything stops with %s", owner).isEmpty();
                continue;
            }
            assertThat(Placement.standby(state, group)).containsExactlyInAnyOrderElementsOf(state.nodes().keySet()
                    .stream().filter(n -> mayRun(state, group, n))
                    .filter(n -> group.owner().filter(o -> o.node().equals(n)).isEmpty()).toList());
            assertThat(Placement.standby(state, group)).as("in the order of the explanation")
                    .isEqualTo(Explain.of(state, group, state.clusterTime()).candidates().stream()
                            .filter(candidate -> candidate.rank() > 0).map(candidate -> candidate.verdict().node())
                            .toList());
        }
    }

    /// A group waits only while no node may run it: whoever comes up takes it, unless persons only start it.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void noGroupWaitsForANodeThatIsThere(@ForAll("states") State state) {
        for (var group : state.groups().values()) {
            if (group.ownership() instanceof Ownership.Unowned(var reason) && reason.isPresent()
                    && group.spec().priority() > 0 && !awaitsItsOwner(state, group)
                    && group.outsideServiceBlock().isEmpty()) {
                assertThat(Placement.best(state, group.name(), group.spec(), List.of())).as("%s", group).isEmpty();
            }
        }
    }

    private static boolean awaitsItsOwner(State state, Group group) {
        return group.deferredStart().filter(start -> start.awaits() == RequirementState.Awaits.OWNER
                && start.target().equals(group.lastOwner()) && !state.nodes().get(start.target().orElseThrow()).isUp())
                .isPresent();
    }

    /// A node is told to bring online what its networks have, and that is enough for all that is no address.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void noNodeIsToldToCarryAnAddressOfAnotherNetwork(@ForAll("states") State state) {
        for (var node : state.nodes().values()) {
            for (var order : Orders.of(state, node.name()).groups()) {
                if (!order.run() || node.networks().isEmpty()) {
                    continue;
                }
                var group = state.groups().get(order.group());
                var foreign = order.spec().resources().stream()
                        .filter(r -> r.kind() instanceof ResourceKind.Address address && node.networks().stream()
                                .noneMatch(network -> Networks.contains(network, address.ip())))
                        .map(ResourceSpec::name).toList();
                assertThat(foreign).allMatch(name -> order.resources().get(name).off());
                var dependencies = Dependencies.of(order.spec().resources());
                order.spec().resources().stream().filter(r -> order.spec().ip(r).isEmpty())
                        .forEach(r -> assertThat(dependencies.satisfied(r.name(), name -> !order.resources().get(name)
                                .off() || group.kept().contains(name))).as("%s on %s", order, node).isTrue());
            }
        }
    }

    private static long groupsOf(State state, Group self, NodeName node) {
        if (!Feature.COUNTED_ON_THEIR_WAY.isIn(state)) {
            return state.groups().values().stream().filter(group -> runsOn(group, node)).count();
        }
        return state.groups().values().stream().filter(group -> group != self && (goesTo(state, group, node)
                || runsOn(group, node) && group.owner().orElseThrow().intent() instanceof Ownership.Intent.Run))
                .count();
    }

    @Provide
    Arbitrary<State> states() {
        return CommandSequences.histories().map(History::end);
    }
}
