package io.fci.core.liveness;

import static io.fci.core.liveness.ThreeNodeLog.N1;
import static io.fci.core.liveness.ThreeNodeLog.N2;
import static io.fci.core.liveness.ThreeNodeLog.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Evidence;
import io.fci.core.command.Proposal;
import io.fci.core.liveness.Doubts.Deed;
import io.fci.core.state.Feature;
import io.fci.core.state.NodeName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// n1 leads, and the acceptors report on n3.
class LossDetectionTest {
    private static final long MINUTE = 60_000_000_000L;

    private final ThreeNodeLog log = new ThreeNodeLog();
    private final Doubts detector = new Doubts(N1, 0);
    private final Doubts.Subject subject = new Doubts.Subject(N3, log.incarnation(N3));

    /// n2 attested during a fault of one link, and has repeated that instead of hints ever since.
    @Test
    void anEarlierAttestationCountsTowardsTheQuorumThatIsAsked() {
        detector.attest(log.state(), subject, report(N2, MINUTE));

        assertThat(silent(N1, MINUTE)).containsExactly(new Deed.Ask(subject));
    }

    @Test
    void anAttestationThatIsNoLongerRepeatedDoesNotCount() {
        detector.attest(log.state(), subject, report(N2, 0));

        assertThat(silent(N1, MINUTE)).isEmpty();
    }

    @Test
    void oneAcceptorCountsOnce() {
        detector.attest(log.state(), subject, report(N2, MINUTE));

        assertThat(silent(N2, MINUTE)).isEmpty();
    }

    @Test
    void aVoterThatHasBootedDoesNotShortenTheSilence() {
        var boot = new Command.GuardUp(N2, "new guard", log.incarnation(N2), "lan", List.of(), List.of());
        long later = log.state().clusterTime() + 60_000;
        var rejoin = new Command.GuardUp(N1, log.state().nodes().get(N1).guard().orElseThrow().guardUuid(),
                log.incarnation(N1), "lan", List.of(), List.of());
        var state = Cluster.apply(log.state(), new Entry(later, later, List.of(Proposal.of(boot)))).state();
        state = Cluster.apply(state, new Entry(later, later, List.of(Proposal.of(rejoin)))).state();
        var silences = new Silences(state, new TreeMap<>(), 0);
        var old = new Doubts.Said(N1, 1, 37_000, 0);

        assertThat(silences.sinceLastHeard(List.of(old, new Doubts.Said(N2, 1, 11_000, 0)))).isEqualTo(37_000);
        assertThat(silences.sinceLastHeard(List.of(old, new Doubts.Said(N2, 1, 500, 0)))).as("it has heard the node")
                .isEqualTo(500);
    }

    @Test
    void afterAPowerLossOfAllNodesTheSilenceBeginsWithTheLossOfTheQuorum() {
        long later = log.state().clusterTime() + 60_000;
        var state = log.state();
        for (var node : List.of(N1, N2)) {
            var boot = new Command.GuardUp(node, "new guard of " + node, log.incarnation(node), "lan", List.of(),
                    List.of(), false, Optional.empty(), node.equals(N1) ? 57_000 : 58_000);
            state = Cluster.apply(state, new Entry(later, later, List.of(Proposal.of(boot)))).state();
        }
        assertThat(new Silences(state, new TreeMap<>(), 0)
                .sinceLastHeard(List.of(new Doubts.Said(N1, 1, 11_000, 0), new Doubts.Said(N2, 1, 11_000, 0))))
                .isEqualTo(57_000);
    }

    @ParameterizedTest
    @CsvSource({"10, 0", "100, 100", "13000, 13000"})
    void aSlowElectionIsPartOfTheEvidence(long electionMillis, long reported) {
        var state = Cluster.apply(log.state(),
                new Entry(0, 0, List.of(Proposal.of(new Command.RaiseLevel(Feature.NEWEST))))).state();
        long elected = MINUTE + electionMillis * 1_000_000;
        for (var acceptor : List.of(N1, N2)) {
            detector.silent(state, new Doubts.Leadership(Optional.of(N3), false, 1), subject, report(acceptor, MINUTE));
        }
        for (var acceptor : List.of(N1, N2)) {
            detector.attest(state, subject,
                    new Doubts.Said(acceptor, report(acceptor, 0).a(), electionMillis + 500, elected));
        }
        var loss = (Deed.Propose) detector.due(state, Set.of(), elected).getFirst();
        assertThat(((Evidence.Attests) loss.evidence()).electionMillis()).isEqualTo(reported);
    }

    private List<Deed> silent(NodeName acceptor, long now) {
        return detector.silent(log.state(), new Doubts.Leadership(Optional.of(N1), true, 1), subject,
                report(acceptor, now));
    }

    private Doubts.Said report(NodeName acceptor, long now) {
        return new Doubts.Said(acceptor, log.node(acceptor).guard().orElseThrow().incarnation(), 500, now);
    }
}
