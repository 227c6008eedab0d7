package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.preflight.BackgroundDelay;
import io.fci.core.reconcile.Deed;
import io.fci.core.reconcile.Result;
import io.fci.core.reconcile.Upkeep;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node b takes over many groups at once.
class FullNodeTest {
    private static final int GROUPS = 40;
    private static final NodeName B = new NodeName("b");

    private final Stage stage = new Stage();
    private final Upkeep upkeep = new Upkeep(B);

    @BeforeEach
    void loseTheOwner() {
        List.of("nodes a b c", "up a b c").forEach(stage::perform);
        for (int i = 0; i < GROUPS; i++) {
            stage.perform("group g" + i + " owners a b preferred a priority " + (i == 7 ? 900 : 500)
                    + " resources x=10.77.0." + (i + 50) + "/24 y=10.77.0." + (i + 100) + "/24<-x");
            stage.perform("online-all g" + i);
        }
        upkeep.lease(OptionalLong.of(stage.state().nodes().get(B).life().last()));
        upkeep.round(stage.state(), 0);
        stage.perform("lost a");
    }

    @Test
    void theHighestPriorityStartsAloneAndTheOthersAMomentLater() {
        assertThat(opened(upkeep.round(stage.state(), 0))).containsExactly("g7");
        long next = upkeep.nextLook(0);
        assertThat(next).isEqualTo(100);
        assertThat(opened(upkeep.round(stage.state(), next - 1))).isEmpty();
        assertThat(opened(upkeep.round(stage.state(), next))).hasSize(GROUPS - 1);
    }

    @Test
    void eachGroupIsReportedOnce() {
        var reports = new ArrayList<Command.ReportResource>();
        for (long now = 0; now < 500; now += 50) {
            for (var deed : Deeds.separately(upkeep.round(stage.state(), now))) {
                if (deed instanceof Deed.Begin begin) {
                    upkeep.ended(begin.number(), Result.done(), 0, stage.state(), now);
                } else if (deed instanceof Deed.Tell(_, Command.ReportResource report)) {
                    reports.add(report);
                }
            }
        }
        assertThat(reports).hasSize(GROUPS).allSatisfy(report -> assertThat(report.separately())
                .map(each -> each.resource().value()).containsExactly("x", "y"));
    }

    @Test
    void aCombinedReportKeepsTheTimesOfItsSteps() {
        var state = stage.state();
        var name = new GroupName("g0");
        var owner = state.groups().get(name).owner().orElseThrow();
        var report = new Command.ReportResource(B, owner.incarnation(), name, owner.epoch(), new ResourceName("y"), 1,
                new Command.Report.Online(), 80, List.of(new Command.StartedResource(new ResourceName("x"), 1, 5, 81)));
        var after = Cluster.apply(state, new Entry(state.clusterTime(), 10_000, List.of(Proposal.of(report)))).state();
        var operation = after.operation(after.groups().get(name).operation().orElseThrow()).orElseThrow();
        assertThat(operation.isRunning()).isFalse();
        assertThat(operation.steps()).filteredOn(step -> step.action() == Operation.Action.START)
                .map(step -> step.target() + " " + (step.endedWall() - step.elapsedMillis()))
                .containsExactly("x 9914", "y 9920");
    }

    @Test
    void backgroundWorkWaitsForThreeSecondsAtMost() {
        var delay = new BackgroundDelay();
        assertThat(List.of(0L, 2_999L, 3_000L, 3_001L)).map(now -> delay.defers(stage.state(), now))
                .containsExactly(true, true, false, false);
        for (int i = 0; i < GROUPS; i++) {
            stage.perform("online-all g" + i);
        }
        assertThat(new BackgroundDelay().defers(stage.state(), 0)).isFalse();
    }

    private static List<String> opened(List<Deed> deeds) {
        return deeds.stream().filter(Deed.Open.class::isInstance)
                .map(deed -> ((Deed.Open) deed).step().owned().group().value()).toList();
    }
}
