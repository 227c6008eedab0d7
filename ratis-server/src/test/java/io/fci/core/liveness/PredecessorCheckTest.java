package io.fci.core.liveness;

import static io.fci.core.liveness.ThreeNodeLog.N1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.liveness.OwnLife.Deed;
import io.fci.core.state.GroupName;
import io.fci.core.state.Takeover;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// n1 has a new guard, while the log says that n1 is up. The machine may be a clone.
class PredecessorCheckTest {
    private final ThreeNodeLog log = new ThreeNodeLog();
    private final OwnLife life = new OwnLife(N1);
    private final long original = log.incarnation(N1);
    private long now;

    @BeforeEach
    void boot() {
        life.welcome(new OwnLife.Guard("a new guard", "lan", false, List.of(), List.of()), 0);
        life.ready();
        life.reach(new OwnLife.Reach(true, List.of()));
    }

    @Test
    void aCloneWaitsWhileOneAcceptorAcknowledgesTheOriginal() {
        for (int second = 0; second < 120; second++) {
            assertThat(run(PredecessorCheck.QUESTIONS)).containsOnly(new Deed.CheckPredecessor(original));
            life.acknowledged(original);
        }

        assertThat(run(PredecessorCheck.QUESTIONS + 1).getLast()).isInstanceOf(Deed.Ask.class);
    }

    @Test
    void aPauseOfTheDaemonIsNoAnswer() {
        run(1);
        now += 60_000;

        assertThat(run(PredecessorCheck.QUESTIONS - 1)).containsOnly(new Deed.CheckPredecessor(original));
    }

    @Test
    void aCloneWithoutAQuorumDoesNotReportTheOriginalAsStopped() {
        run(PredecessorCheck.QUESTIONS);
        life.reach(new OwnLife.Reach(false, List.of("n2", "n3")));
        assertThat(run(50)).isNotEmpty().hasOnlyElementsOfType(Deed.StayOut.class);

        life.reach(new OwnLife.Reach(true, List.of()));
        assertThat(run(PredecessorCheck.QUESTIONS)).containsOnly(new Deed.CheckPredecessor(original));
    }

    @Test
    void aGuardThatRestartsOnTheSameMachineDoesNotWait() {
        life.ranHere("guard-n1");

        assertThat(run(1)).singleElement().isInstanceOf(Deed.Ask.class);
    }

    @Test
    void anotherMachineGivesNoProofToAGroupThatNeedsIt() {
        log.create("db", Takeover.MANUAL, N1, ThreeNodeLog.N2);
        life.movedFromOtherMachine();
        var request = ((Deed.Ask) run(PredecessorCheck.QUESTIONS + 1).getLast()).command(List.of(), 0);

        for (int attempt = 0; attempt < 2; attempt++) {
            log.decide(request);
            assertThat(log.node(N1).isUp()).isFalse();
            assertThat(log.state().group(new GroupName("db")).orElseThrow().waiting()).isPresent();
        }
        assertThat(run(1)).singleElement().isInstanceOf(Deed.RefuseLease.class);
    }

    @Test
    void anotherMachineJoinsIfAnExpiredLeaseIsEnough() {
        log.create("web", N1);
        life.movedFromOtherMachine();
        log.decide(((Deed.Ask) run(PredecessorCheck.QUESTIONS + 1).getLast()).command(List.of(), 0));

        assertThat(log.owner("web").incarnation()).isGreaterThan(original);
    }

    @Test
    void aNodeThatWasDeclaredLostDoesNotWait() {
        log.decide(new Command.NodeLost(N1, original, new Evidence.Dead("a shutdown")));

        assertThat(run(1)).singleElement().isInstanceOf(Deed.Ask.class);
    }

    /// The action of each interval.
    private List<Deed> run(int intervals) {
        var deeds = new ArrayList<Deed>();
        for (int i = 0; i < intervals; i++, now += PredecessorCheck.INTERVAL_MILLIS) {
            var deed = life.next(log.state(), true, now);
            deeds.add(deed instanceof Deed.Inform ? life.next(log.state(), true, now) : deed);
        }
        return deeds;
    }
}
