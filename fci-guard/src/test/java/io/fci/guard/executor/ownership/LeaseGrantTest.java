package io.fci.guard.executor.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseGrantTest {
    private long now = 1_000;
    private final LeaseGrant lease = new LeaseGrant(() -> now);

    private long timerAt(long time) {
        now = time;
        return lease.timerNanos();
    }

    @Test
    void timersRunWithoutAnIncarnation() {
        lease.suspend(now);
        assertThat(timerAt(5_000)).isEqualTo(5_000);
    }

    @Test
    void timersStopAtTheDeadlineBeforeTheLeaseThreadNoticesAndContinueAtTheResumption() {
        lease.until(1, 2_000);
        assertThat(timerAt(1_999)).isEqualTo(1_999);
        assertThat(timerAt(9_000)).isEqualTo(2_000);
        lease.suspend(2_000);
        lease.until(1, 20_000);
        assertThat(timerAt(10_000)).isEqualTo(2_000);
        assertThat(lease.state().isActive(now)).isFalse();
        lease.resume();
        assertThat(timerAt(10_500)).isEqualTo(2_500);
        assertThat(lease.state().isActive(now)).isTrue();
    }

    @Test
    void aLateRenewalSkipsOnlyTheGapAndOnlyOnce() {
        lease.until(1, 2_000);
        now = 2_300;
        lease.until(1, 4_000);
        assertThat(timerAt(2_400)).isEqualTo(2_100);
        lease.suspend(2_000);
        lease.resume();
        assertThat(timerAt(2_500)).isEqualTo(2_100);
    }

    @Test
    void aSuspensionBeforeTheDeadlineStopsTimersAndTheEndOfTheIncarnationReleasesThem() {
        lease.until(1, 2_000);
        now = 1_500;
        lease.suspend(1_500);
        assertThat(timerAt(3_000)).isEqualTo(1_500);
        lease.withdraw();
        assertThat(timerAt(3_100)).isEqualTo(1_600);
        lease.until(2, 4_000);
        assertThat(lease.state().isActive(now)).isTrue();
    }

    @Test
    void onlyATimelyExtensionKeepsTheTerm() {
        lease.until(1, 2_000);
        long term = lease.state().term();
        lease.until(1, 3_000);
        assertThat(lease.state().term()).isEqualTo(term);
        for (var interruption : List.<Runnable>of(() -> lease.until(1, 2_500), () -> {
            now = 2_500;
            lease.until(1, 9_000);
        }, () -> lease.suspend(now), lease::resume, lease::withdraw, () -> lease.until(2, 9_000))) {
            interruption.run();
            assertThat(lease.state().term()).isGreaterThan(term);
            term = lease.state().term();
        }
    }
}
