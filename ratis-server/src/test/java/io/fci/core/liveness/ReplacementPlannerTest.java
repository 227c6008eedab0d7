package io.fci.core.liveness;

import static io.fci.core.liveness.ReplacementPlanner.AFTER_FAILURE_MILLIS;
import static io.fci.core.liveness.ThreeNodeLog.N1;
import static io.fci.core.liveness.ThreeNodeLog.N2;
import static io.fci.core.liveness.ThreeNodeLog.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.liveness.ReplacementPlanner.Action;
import io.fci.core.state.Conditions;
import io.fci.core.state.Feature;
import io.fci.core.state.GroupName;
import io.fci.core.state.Ownership.Intent;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// n3 refuses the incarnation of n1.
class ReplacementPlannerTest {
    private static final Command.Terms TERMS = new Command.Terms("upgrade", OptionalLong.empty());

    private ThreeNodeLog log = new ThreeNodeLog();
    private final ReplacementPlanner planner = new ReplacementPlanner(N1);
    private long now;

    @Test
    void theIncarnationEndsOnlyAfterItsGroupsHaveMoved() {
        log.create("orders", N1, N2);
        decide(refusedAgain());
        var owner = log.owner("orders");
        assertThat(owner.intent()).isInstanceOf(Intent.Stop.class);
        assertThat(refusedAgain()).isEmpty();

        log.decide(new Command.Released(N1, owner.incarnation(), new GroupName("orders"), owner.epoch()));
        assertThat(log.owner("orders").node()).isEqualTo(N2);
        assertThat(refusedAgain()).contains(new Action.GiveUp("voter n3 refuses to renew its lease"));
    }

    @Test
    void aGroupThatNoOtherNodeCanTakeLeavesOnlyAWarning() {
        log.create("orders", N1, N2);
        log.create("pinned", N1);
        assertThat(refusedAgain()).isEmpty();
        assertThat(planner.warning(log.incarnation(N1), now)).get().asString().startsWith("voter n3 refuses");
    }

    @Test
    void nothingLeavesANodeInMaintenance() {
        log.create("orders", N1, N2);
        log.decide(new Command.Maintain(new Command.Maintain.Subject.OfNode(N1), Optional.of(TERMS)));
        assertThat(refusedAgain()).isEmpty();
    }

    @Test
    void aGroupInMaintenanceStays() {
        log.create("orders", N1, N2);
        log.decide(new Command.Maintain(new Command.Maintain.Subject.OfGroup(new GroupName("orders")),
                Optional.of(TERMS)));
        assertThat(refusedAgain()).isEmpty();
    }

    @Test
    void aGroupOfPriorityZeroStays() {
        log.create("orders", 0, N1, N2);
        assertThat(log.owner("orders").node()).isEqualTo(N1);
        assertThat(refusedAgain()).isEmpty();
    }

    @Test
    void theLogEndsTheDrainWithTheRefusal() {
        log.create("orders", N1, N2);
        decide(refusedAgain());
        now += ReplacementPlanner.FRESH_MILLIS;
        assertThat(planner.refusingVoters(log.incarnation(N1), now)).isEmpty();
        reportRefusals();
        assertThat(log.node(N1).pauseState().paused()).isEmpty();
    }

    @Test
    void aCancelledDrainIsRepeatedEverLater() {
        log.create("orders", N1, N2);
        decide(refusedAgain());
        for (long wait : List.of(AFTER_FAILURE_MILLIS, 2 * AFTER_FAILURE_MILLIS)) {
            log.decide(new Command.ResumeNode(N1, Command.ResumeNode.Back.STAY));
            assertThat(refusedAgain()).isEmpty();
            now += wait - 2 * ReplacementPlanner.REPEAT_MILLIS;
            assertThat(refusedAgain()).isEmpty();
            decide(refusedAgain());
        }
    }

    @Test
    void aNewDaemonFinishesTheRejoin() {
        decide(refusedAgain());
        var next = new ReplacementPlanner(N1);
        next.refused(N3, log.incarnation(N1), now);
        assertThat(next.next(log.state(), log.incarnation(N1), now)).containsInstanceOf(Action.GiveUp.class);
    }

    @Test
    void everyRefusingVoterIsNamed() {
        planner.refused(N3, log.incarnation(N1), now);
        planner.refused(N2, log.incarnation(N1), now);
        assertThat(planner.warning(log.incarnation(N1), now)).get().asString().startsWith("voters n2 and n3 refuse ");
    }

    @Test
    void atLevel5TheNodeEndsTheDrainWithTheRefusal() {
        log = new ThreeNodeLog(5);
        log.create("orders", N1, N2);
        decide(refusedAgain());
        now += ReplacementPlanner.FRESH_MILLIS;
        decide(planner.next(log.state(), log.incarnation(N1), now));
        assertThat(log.node(N1).pauseState().paused()).isEmpty();
        assertThat(planner.warning(log.incarnation(N1), now)).isEmpty();
    }

    @Test
    void anOperatorsPauseIsNotReplaced() {
        log.create("orders", N1, N2);
        log.decide(new Command.DrainNode(N1, "new disk", Optional.empty(), true, false, 1));
        assertThat(refusedAgain()).isEmpty();
    }

    @Test
    void itWaitsForANodeThatIsLeavingAlready() {
        log.decide(Command.DrainNode.forShutdown(log.state(), N2, true));
        assertThat(refusedAgain()).isEmpty();
    }

    @Test
    void aRefusalOfAnEarlierIncarnationMeansNothing() {
        planner.refused(N3, log.incarnation(N1) - 1, now);
        assertThat(planner.next(log.state(), log.incarnation(N1), now)).isEmpty();
        assertThat(planner.warning(log.incarnation(N1), now)).isEmpty();
    }

    private Optional<Action> refusedAgain() {
        now += ReplacementPlanner.REPEAT_MILLIS;
        planner.refused(N3, log.incarnation(N1), now);
        reportRefusals();
        return planner.next(log.state(), log.incarnation(N1), now);
    }

    private void reportRefusals() {
        if (Feature.SAFE_REJOINS.isIn(log.state())) {
            log.decide(new Command.ReportConcerns(N1, log.incarnation(N1), List.of(),
                    Optional.of(Conditions.NONE.withRefusedBy(planner.refusingVoters(log.incarnation(N1), now)))));
        }
    }

    private void decide(Optional<Action> action) {
        log.decide(((Action.Propose) action.orElseThrow()).command());
    }
}
