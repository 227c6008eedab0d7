package io.fci.cluster.liveness;

import static io.fci.core.liveness.ThreeNodeLog.N1;
import static io.fci.core.liveness.ThreeNodeLog.N2;
import static io.fci.core.liveness.ThreeNodeLog.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.NotDecided.NotDone;
import io.fci.core.command.Command;
import io.fci.core.liveness.GroupHandoverPlanner;
import io.fci.core.liveness.GroupHandoverPlanner.Epoch;
import io.fci.core.liveness.ThreeNodeLog;
import io.fci.core.state.GroupName;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.core.state.StopReason;
import io.fci.time.ManualClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// n1 leads, and n2 has no working daemon.
class GroupHandoverTest {
    private static final int SETTLING_REPORTS = 7;

    private final ThreeNodeLog log = new ThreeNodeLog();
    private final ManualClock clock = new ManualClock();
    private final List<Epoch> asked = new ArrayList<>();
    private final GroupHandoverExecutor handover = new GroupHandoverExecutor(log.journal, asked::add, clock);

    @Test
    void aGroupThatAnotherNodeCanTakeMovesAndAPinnedOneStays() {
        log.create("free", N2, N3);
        log.create("pinned", N2);
        var pinned = log.owner("pinned");
        report(SETTLING_REPORTS - 1, N2);
        assertThat(log.node(N2).unattended()).isEmpty();
        report(2, N2);
        assertThat(asked).singleElement().extracting(epoch -> epoch.group().value()).isEqualTo("free");
        assertThat(log.owner("free").node()).as("until the guard has stopped it").isEqualTo(N2);

        handover.released(asked.getFirst(), StopReason.HANDED_OVER);
        report(20, N2);
        assertThat(log.owner("free").node()).isEqualTo(N3);
        assertThat(log.owner("pinned")).isEqualTo(pinned);
        assertThat(asked).hasSize(1);
        assertThat(log.proposed(Command.ReportUnattended.class)).hasSize(1);
    }

    @Test
    void timeWithoutAQuorumDoesNotCount() {
        log.create("free", N2, N3);
        log.journal.heard(20_000);
        report(40, N2);
        log.journal.heard(10);
        report(4, N2);
        assertThat(log.node(N2).unattended()).isEmpty();
        assertThat(asked).isEmpty();
    }

    @Test
    void separateShortTroublesDoNotAddUp() {
        for (int round = 0; round < 5; round++) {
            report(4, N2);
            clock.advance(2_000);
        }
        assertThat(log.node(N2).unattended()).isEmpty();
    }

    @Test
    void aLateReportDoesNotRestoreAClearedMark() {
        report(SETTLING_REPORTS + 1, N2);
        log.decide(new Command.ReportAttended(N2, log.incarnation(N2)));
        report(2, N2);
        assertThat(log.node(N2).unattended()).isEmpty();
    }

    @Test
    void nothingIsStoppedWhileTheLogCannotCommit() {
        log.create("free", N2, N3);
        report(SETTLING_REPORTS, N2);
        log.journal.failWith(Optional.of(new NotDone("the disks are stalled")));
        report(10, N2);
        assertThat(asked).isEmpty();
        log.journal.failWith(Optional.empty());
        report(1, N2);
        assertThat(asked).hasSize(1);
    }

    @Test
    void aSuccessorThatIsInTroubleItselfGetsNothing() {
        log.create("free", N2, N3);
        report(SETTLING_REPORTS, N2);
        report(20, N3, N2);
        assertThat(log.node(N3).unattended()).isPresent();
        assertThat(asked).isEmpty();
    }

    @Test
    void aStopIsRecordedEvenIfTheFirstProposalFails() {
        log.create("free", N2, N1);
        report(SETTLING_REPORTS + 1, N2);
        log.journal.failWith(Optional.of(new NotDone("no leader")));
        handover.released(asked.getFirst(), StopReason.HANDED_OVER);
        log.journal.failWith(Optional.empty());
        report(1, N2);
        assertThat(log.owner("free").node()).isEqualTo(N1);
    }

    @Test
    void aGroupThatASuspensionKilledIsRecordedAlthoughNobodyAsked() {
        log.create("free", N2, N3);
        report(SETTLING_REPORTS, N2);
        handover.released(new Epoch(N2, log.incarnation(N2), new GroupName("free"), log.owner("free").epoch()),
                StopReason.LIMIT_EXCEEDED);
        assertThat(asked).isEmpty();
        assertThat(log.owner("free").node()).isEqualTo(N3);
        assertThat(log.proposed(Command.Released.class).getFirst().byGuard())
                .contains(new Command.GuardStop(StopReason.LIMIT_EXCEEDED, LossReason.UNKNOWN, 0));
    }

    @Test
    void manyGroupsAreAskedForInTurns() {
        for (int i = 0; i < 150; i++) {
            log.create("g" + i, N2, N3);
        }
        report(SETTLING_REPORTS + 1, N2);
        assertThat(asked).hasSize(GroupHandoverPlanner.MAX_REQUESTS);
        report(2, N2);
        assertThat(asked.stream().distinct()).hasSize(150);
    }

    /// The guards report twice a second.
    private void report(int times, NodeName... nodes) {
        for (int i = 0; i < times; i++) {
            for (var node : nodes) {
                handover.unattended(new Command.ReportUnattended(node, log.incarnation(node), LossReason.LOG_DISK_FULL,
                        "/var/lib/fci"));
            }
            clock.advance(500);
        }
    }
}
