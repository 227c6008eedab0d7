package io.fci.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Node;
import io.fci.core.state.NodeKeys;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Scenarios cover the rest of the planner, but in them a node that is down never follows the log.
class VoterChangePlannerTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");

    private final List<NodeName> all = List.of(A, B, C);
    private State state = State.EMPTY.atLevel(Feature.NEWEST);

    @BeforeEach
    void startThreeVoters() {
        commit(new Command.ClusterInit("c",
                all.stream().map(node -> new Command.ClusterInit.Member(node, addresses(node), true)).toList()));
        for (var node : all) {
            commit(new Command.EnrolNode(node, new NodeKeys("", false, ""), addresses(node), Optional.empty()));
            commit(new Command.GuardUp(node, "guard of " + node, 0, "", List.of(), List.of()));
        }
    }

    @Test
    void cancellingTakesBackAPromotionThatRaftHasNotAdopted() {
        beginPromotionOfA();
        commit(new Command.CancelVoterChange());
        assertThat(state.voters()).containsExactly(B, C);

        commit(new Command.CancelVoterChange());
        assertThat(state.voters()).containsExactly(B, C);
    }

    @Test
    void theOppositeRequestTakesBackAPromotionThatRaftHasNotAdopted() {
        beginPromotionOfA();
        commit(new Command.ChangeVoters(new TreeSet<>(), new TreeSet<>(List.of(A))));
        assertThat(state.voters()).containsExactly(B, C);
        settle();
        assertThat(state.membership().wanted()).isEmpty();
    }

    @Test
    void cancellingKeepsAPromotionThatRaftHasAdopted() {
        beginPromotionOfA();
        commit(new Command.RaftFollows(state.voterVersion()));
        commit(new Command.CancelVoterChange());
        assertThat(state.voters()).containsExactly(A, B, C);
    }

    @Test
    void cancellingKeepsAPromotionWithoutWhichThereIsNoQuorum() {
        beginPromotionOfA();
        commit(new Command.NodeLost(B, state.nodes().get(B).life().last(), new Evidence.Dead("stopped", 0)));
        commit(new Command.CancelVoterChange());
        assertThat(state.voters()).containsExactly(A, B, C);
    }

    private void beginPromotionOfA() {
        commit(new Command.SetVoters(0, new TreeSet<>(List.of(B, C))));
        settle();
        commit(new Command.ChangeVoters(new TreeSet<>(List.of(A)), new TreeSet<>()));
        commit(new Command.SetVoters(state.voterVersion(), new TreeSet<>(all)));
    }

    private void settle() {
        commit(new Command.RaftFollows(state.voterVersion()));
        all.forEach(
                node -> commit(new Command.Counts(node, state.nodes().get(node).life().last(), state.voterVersion())));
    }

    @Test
    void takesBackADemotionThatHasCostEveryLeaseWithinFiveSeconds() {
        commit(new Command.SetVoters(0, new TreeSet<>(List.of(B, C))));
        // b fails before Raft has dropped a.
        for (var node : List.of(A, C)) {
            commit(new Command.NodeLost(node, state.nodes().get(node).life().last(),
                    new Evidence.Dead("no quorum", 0)));
        }

        assertThat(next(0)).isInstanceOf(VoterStep.Wait.class);
        assertThat(next(5_000))
                .isEqualTo(new VoterStep.Propose(new Command.SetVoters(state.voterVersion(), new TreeSet<>(all))));
    }

    private VoterStep next(long now) {
        return VoterChangePlanner.next(new VoterChangePlanner.View(state, C, Set.of(A), now, false));
    }

    private void commit(Command command) {
        var applied = Cluster.apply(state, new Entry(0, 0, List.of(Proposal.of(command))));
        assertThat(applied.outcomes().getFirst()).isInstanceOf(Outcome.Accepted.class);
        state = applied.state();
    }

    private static Node.Addresses addresses(NodeName node) {
        var host = "10.0.0." + (int) node.value().charAt(0);
        return new Node.Addresses(host + ":1", host + ":2", host + ":3");
    }
}
