package io.fci.consensus.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.ManualClock;
import org.junit.jupiter.api.Test;

class ClusterTimeTest {
    private final ManualClock clock = new ManualClock();
    private final ClusterTime time = new ClusterTime(clock);

    @Test
    void continuesFromTheLastAppliedEntry() {
        time.applied(1, 0, 5_000);
        clock.advance(70);
        assertThat(time.now()).isEqualTo(5_070);
    }

    @Test
    void anElectionBeforeTheCommitOfTheLastEntryTakesTime() {
        time.appending(1, 7);
        clock.advance(800);
        // A leader that has stepped down is told of its own entry again.
        time.appending(1, 7);
        time.applied(1, 7, 5_000);
        time.leading();
        assertThat(time.now()).isEqualTo(5_800);
    }

    @Test
    void anEntryIsNotAsOldAsTheOneThatItReplaces() {
        time.appending(1, 7);
        clock.advance(800);
        time.applied(2, 7, 5_000);
        assertThat(time.now()).isEqualTo(5_000);
    }

    @Test
    void noWallClockMovesIt() {
        time.applied(1, 0, 5_000);
        clock.jumpWall(3_600_000);
        assertThat(time.now()).isEqualTo(5_000);
    }

    @Test
    void losesNothingBetweenStampAndApplyWhileLeading() {
        time.leading();
        for (int i = 0; i < 100; i++) {
            long stamp = time.now();
            clock.advance(10);
            time.applied(1, i, stamp);
        }
        assertThat(time.now()).isEqualTo(1_000);
    }

    @Test
    void stampsThatWereNeverCommittedAreForgotten() {
        time.leading();
        clock.advance(9_000);
        assertThat(time.now()).isEqualTo(9_000);
        time.notLeading();
        time.applied(1, 0, 200);
        assertThat(time.now()).isEqualTo(200);
    }

    @Test
    void doesNotGoBackWhenTheStateIsAhead() {
        time.leading();
        time.applied(1, 0, 10_000);
        assertThat(time.now()).isEqualTo(10_000);
        time.applied(1, 1, 9_000);
        assertThat(time.now()).isEqualTo(10_000);
    }
}
