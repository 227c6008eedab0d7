package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replication;
import io.fci.core.state.Sorted;
import io.fci.node.copy.CopyController;
import io.fci.resource.Ending;
import io.fci.time.ManualClock;
import io.fci.time.PausableClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The primary of a group that is moved serves until the log knows that its checkpoint is over.
class PlannedStopTest {
    private static final GroupName DB = new GroupName("db");
    private static final NodeName OWNER = new NodeName("a");

    private final Stage cluster = new Stage();
    private final ManualClock clock = new ManualClock();
    private final List<CompletableFuture<Outcome>> proposals = new ArrayList<>();
    private final CopyController controller = new CopyController(
            new CopyController.Context(OWNER, cluster::state, () -> true, this::propose, new PausableClock(clock)), DB,
            Replication.Secret.NONE, () -> {});
    private long epoch;
    private long deadline;

    private CompletableFuture<Outcome> propose(Proposal proposal) {
        assertThat(proposal.command()).isEqualTo(new Command.PrimaryPrepared(DB, OWNER, epoch));
        proposals.add(new CompletableFuture<>());
        return proposals.getLast();
    }

    private void report(boolean prepared) {
        var report = cluster.state().group(DB).orElseThrow().replication().copy(OWNER).report().orElseThrow();
        controller.received(new CopyStatus(report.run(), report.phase(), report.dataId(), CopyPosition.UNKNOWN,
                Optional.empty(), "", report.details(), Optional.of(
                        new CopyStatus.Primary(epoch, CopyPosition.UNKNOWN, 1, true, false, prepared,
                                Sorted.empty()))));
    }

    private boolean serves() {
        return controller.advancePreparation(epoch, deadline);
    }

    @BeforeEach
    void moveAndFinishTheCheckpoint() {
        List.of("nodes a b c", "up a b c", "group db resources pg=postgresql:a", "settle db", "move db b")
                .forEach(cluster::perform);
        epoch = cluster.state().group(DB).orElseThrow().owner().orElseThrow().epoch();
        controller.connected(true);
        controller.beginRole(epoch, new Ending(_ -> {}));
        report(false);
        deadline = controller.beginPreparation(epoch, Duration.ofMinutes(1)).orElseThrow();
        assertThat(serves()).isTrue();
        assertThat(proposals).isEmpty();
        report(true);
        assertThat(serves()).isTrue();
    }

    @Test
    void aProposalThatAnElectionHasLostIsRepeated() {
        proposals.getFirst().cancel(false);
        clock.advance(controller.pause().toMillis());
        assertThat(serves()).isTrue();
        assertThat(proposals).hasSize(2);

        proposals.getLast()
                .complete(new Outcome.Accepted(1, Optional.of(DB), OptionalLong.empty(), Optional.empty()));
        assertThat(serves()).isFalse();
        assertThat(serves()).as("for the group's next resource").isFalse();
        assertThat(proposals).hasSize(2);
    }

    @Test
    void aLogThatDoesNotAnswerDelaysTheStopForTwoSeconds() {
        clock.advance(1_999);
        assertThat(serves()).isTrue();
        clock.advance(1);
        assertThat(serves()).isFalse();

        proposals.getFirst().cancel(false);
        clock.advance(controller.pause().toMillis());
        assertThat(serves()).isFalse();
        assertThat(proposals).as("a later one would hide a part of the outage").hasSize(1);
    }
}
