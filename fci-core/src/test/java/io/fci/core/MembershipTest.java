package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.MembershipProblem;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.membership.VoterReadiness;
import io.fci.core.placement.Handover;
import io.fci.core.state.Feature;
import io.fci.core.state.MembershipState;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What the scenarios cannot show: limits, keys, and the choice of the leader.
class MembershipTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName W = new NodeName("w");

    private State state = CommandSequences.allUp(1).end().atLevel(Feature.NEWEST);

    @Test
    void theSixtyFifthMemberIsRefused() {
        accepted("enrol a");
        accepted("token late z");
        for (int i = 2; i <= MembershipState.MAX_MEMBERS; i++) {
            accepted("token t" + i + " n" + i);
            accepted("join t" + i + " n" + i + " 10.78.0." + i);
        }

        assertThat(refused("token more y").reason()).isEqualTo(Refusal.Reason.LIMIT_EXCEEDED);
        assertThat(refused("join late z 10.79.0.1").reason()).isEqualTo(Refusal.Reason.LIMIT_EXCEEDED);
    }

    @Test
    void aTokenExpiresByTheWallClockAloneAndThenMakesRoom() {
        accepted("enrol a");
        IntStream.range(0, MembershipState.MAX_TOKENS).forEach(i -> accepted("token t" + i + " b"));
        assertThat(refused("token more b").reason()).isEqualTo(Refusal.Reason.LIMIT_EXCEEDED);

        var late = Cluster.rehearse(state, Proposal.of(parse("join t1 b 10.77.0.12")), 3_600_000);
        var renewed = Cluster.rehearse(state, Proposal.of(parse("token more b")), 3_600_000).state();

        assertThat(MembershipProblem.TOKEN_EXPIRED.matches(((Outcome.Refused) late.outcomes().getFirst()).refusal()))
                .isTrue();
        assertThat(renewed.membership().tokens()).hasSize(MembershipState.MAX_TOKENS)
                .containsKey(MembershipScript.fingerprint("more"))
                .doesNotContainKey(MembershipScript.fingerprint("t0"));
    }

    @Test
    void aRemovedNodeLosesItsKeyAndItsSuccessorStartsAboveItsIncarnations() {
        accepted("enrol a");
        joinAndStart("b", "", "10.77.0.12");
        long incarnation = state.nodes().get(B).life().last();
        apply(new Command.NodeLost(B, incarnation, new Evidence.Dead("it stopped")));
        apply(new Command.RemoveNode(B));

        assertThat(state.isRevoked(MembershipScript.keys("b").tlsFingerprint())).isTrue();
        assertThat(state.membership().tokens()).isEmpty();
        accepted("token again b");
        assertThat(MembershipProblem.KEY_IN_USE.matches(refused("join again b 10.77.0.12"))).isTrue();
        accepted("join again other 10.77.0.12");
        assertThat(state.nodes().get(B).standing()).isGreaterThan(incarnation);
    }

    @Test
    void aWitnessLeadsOnlyWhileTheHostsDoNotHearEachOther() {
        accepted("enrol a");
        joinAndStart("b", "", "10.77.0.12");
        joinAndStart("w", " witness", "10.77.0.13");
        assertThat(successor(W, false)).contains(A);
        assertThat(successor(A, true)).as("the witness does not vote yet").isEmpty();
        MembershipScript.lead(() -> state, A, Set.of(), 0, this::apply, _ -> {});

        assertThat(successor(W, false)).contains(A);
        assertThat(successor(A, false)).isEmpty();
        assertThat(successor(A, true)).contains(W);
        assertThat(successor(W, true)).isEmpty();
    }

    private Optional<NodeName> successor(NodeName leader, boolean hostsApart) {
        var followers = new TreeMap<NodeName, Handover.Follower>();
        VoterReadiness.missingFrom(Set.of(leader), new TreeSet<>(state.nodes().keySet()))
                .forEach(node -> followers.put(node, new Handover.Follower(0, 0)));
        var silent = new TreeMap<NodeName, SortedSet<NodeName>>();
        if (hostsApart) {
            silent.put(A, new TreeSet<>(Set.of(B)));
            silent.put(B, new TreeSet<>(Set.of(A)));
        }
        return Handover.wish(new Handover.View(state, leader, false, followers, silent, 1_000)).map(Handover.Wish::to);
    }

    private void joinAndStart(String node, String role, String address) {
        accepted("token t" + node + " " + node + role);
        accepted("join t" + node + " " + node + " " + address);
        apply(new Command.GuardUp(new NodeName(node), "guard-" + node, 0, "lan", List.of(), List.of()));
    }

    private void accepted(String line) {
        assertThat(apply(parse(line))).as(line).isInstanceOf(Outcome.Accepted.class);
    }

    private Refusal refused(String line) {
        return ((Outcome.Refused) apply(parse(line))).refusal();
    }

    private Command parse(String text) {
        var line = Words.of(text);
        return MembershipScript.parse(state, line.word(), line);
    }

    private Outcome apply(Command command) {
        var applied = Cluster.rehearse(state, Proposal.of(command), 0);
        state = applied.state();
        return applied.outcomes().getFirst();
    }
}
