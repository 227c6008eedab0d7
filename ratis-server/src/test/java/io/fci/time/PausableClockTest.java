package io.fci.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class PausableClockTest {
    private static final long LEASE = Duration.ofMillis(500).toNanos();

    private final ManualClock base = new ManualClock();
    private final PausableClock clock = new PausableClock(base);
    private final long start = clock.monotonicNanos();

    @Test
    void runsWithoutAGuardAndWhileTheGuardIsHeard() {
        base.advance(5_000);
        for (int i = 0; i < 10; i++) {
            clock.heard(LEASE);
            base.advance(499);
        }
        assertThat(elapsedMillis()).isEqualTo(9_990);
        assertThat(clock.pausedSince(0)).isFalse();
    }

    @Test
    void aPauseOfTheMachineCountsUntilTheDeadlineBeforeTheGuardReportsIt() {
        clock.heard(LEASE);
        base.advance(20_000);
        assertThat(elapsedMillis()).isEqualTo(500);
        assertThat(clock.pausedSince(0)).isTrue();

        clock.suspend();
        base.advance(100);
        clock.resume();
        base.advance(30);
        assertThat(elapsedMillis()).isEqualTo(530);
    }

    @Test
    void theGuardsMessagesDoNotEndASuspension() {
        clock.heard(LEASE);
        base.advance(40);
        clock.suspend();
        for (int i = 0; i < 100; i++) {
            base.advance(50);
            clock.heard(LEASE);
        }
        assertThat(elapsedMillis()).isEqualTo(40);
    }

    @Test
    void onlyWhatOverlapsAPauseIsAffected() {
        long before = clock.pausedNanos();
        clock.suspend();
        assertThat(clock.pausedSince(before)).isTrue();
        base.advance(10);
        clock.resume();
        long after = clock.pausedNanos();
        base.advance(10);
        assertThat(clock.pausedSince(before)).isTrue();
        assertThat(clock.pausedSince(after)).isFalse();
    }

    @Test
    void aWaitContinuesWithTheTimeThatThePauseTook() throws InterruptedException {
        var waits = new ArrayList<Long>();
        clock.heard(LEASE);
        boolean done = clock.await(Duration.ofSeconds(5), nanos -> {
            waits.add(nanos / 1_000_000);
            base.advance(waits.size() == 1 ? 20_000 : nanos / 1_000_000);
            clock.resume();
            return false;
        });
        assertThat(done).isFalse();
        assertThat(waits).containsExactly(5_000L, 4_500L);
    }

    @Test
    void aSuspensionOfAnyLengthUsesNoTime() {
        long before = clock.monotonicNanos();
        clock.suspend();
        base.advance(Duration.ofDays(1).toMillis());
        clock.resume();
        assertThat(clock.monotonicNanos()).isEqualTo(before);
    }

    @Test
    void aWaitEndsAlthoughTheGuardStaysSilent() throws InterruptedException {
        clock.heard(0);
        boolean done = clock.await(Duration.ofSeconds(20), nanos -> {
            base.advance(nanos / 1_000_000);
            return false;
        });
        assertThat(done).isFalse();
        assertThat(Duration.ofNanos(base.monotonicNanos() - start)).isEqualTo(PausableClock.MAX_PAUSE.plusSeconds(20));
    }

    @Test
    void nobodySpinsOnAClockThatStandsStill() {
        assertThat(clock.blockingNanos(0)).isZero();
        clock.suspend();
        assertThat(clock.blockingNanos(0)).isPositive();
    }

    private long elapsedMillis() {
        return (clock.monotonicNanos() - start) / 1_000_000;
    }
}
