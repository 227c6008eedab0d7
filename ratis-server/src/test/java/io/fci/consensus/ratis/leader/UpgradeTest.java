package io.fci.consensus.ratis.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.FakeJournal;
import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// New rules apply when every member knows them, and not before.
class UpgradeTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");

    private final FakeJournal journal = new FakeJournal(A, State.EMPTY);
    private final Map<NodeName, Integer> answers = new TreeMap<>(Map.of(B, Feature.NEWEST, C, Feature.NEWEST));
    private final Upgrade upgrade = new Upgrade(A, journal, () -> new TreeMap<>(answers), _ -> {});

    @Test
    void aClusterOfNewNodesGetsTheNewestRulesAtOnce() throws InterruptedException {
        var raised = new CountDownLatch(1);
        try (upgrade; var _ = journal.follow(change -> {
            if (change.after().featureLevel() == Feature.NEWEST) {
                raised.countDown();
            }
        })) {
            upgrade.start();
            begin();
            assertThat(raised.await(30, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(journal.state().featureLevel()).isEqualTo(Feature.NEWEST);
        assertThat(journal.state().events().lastEntry().getValue().reason()).isEqualTo("LEVEL_RAISED");
    }

    @Test
    void oneOldNodeHoldsThemBack() throws InterruptedException {
        begin();
        answers.put(C, Feature.FIRST);
        upgrade.look();
        assertThat(journal.state().featureLevel()).isEqualTo(Feature.FIRST);
        answers.put(C, Feature.NEWEST);
        upgrade.look();
        assertThat(journal.state().featureLevel()).isEqualTo(Feature.NEWEST);
    }

    /// Nobody knows which release it will be started with.
    @Test
    void soDoesOneThatDoesNotAnswer() throws InterruptedException {
        begin();
        answers.remove(B);
        upgrade.look();
        assertThat(journal.state().featureLevel()).isEqualTo(Feature.FIRST);
    }

    @Test
    void aNodeOfALaterReleaseChangesNothing() throws InterruptedException {
        begin();
        answers.put(C, Feature.NEWEST + 1);
        upgrade.look();
        assertThat(journal.state().featureLevel()).isEqualTo(Feature.NEWEST);
    }

    private void begin() {
        journal.decide(Proposal.of(new Command.ClusterInit("c", List.of(A, B, C).stream()
                .map(node -> new Command.ClusterInit.Member(node, new Node.Addresses("h:1", "h:2", "h:3"), true))
                .toList())));
    }
}
