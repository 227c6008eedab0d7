package io.fci.validate;

import static io.fci.core.liveness.ThreeNodeLog.N1;
import static io.fci.core.liveness.ThreeNodeLog.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.validate.CheckResult;
import io.fci.core.validate.LeaseChecks;
import io.fci.core.validate.TimingBudget;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.ToDaemon;
import io.fci.time.ManualClock;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// n3 has acknowledged no renewal of n1 for a minute.
class RefusedLeaseValidationTest {
    private static final long INCARNATION = 7;

    private final ManualClock clock = new ManualClock();
    private final GuardStatistics statistics = new GuardStatistics(clock);

    @Test
    void aRefusalIsNotTakenForAClosedPort() throws ExecutionException, InterruptedException {
        var result = measure(INCARNATION);
        assertThat(result.message()).isEqualTo("UDP port 7402 answers, but voter n3 refuses to renew the lease of n1");
        assertThat(result.verdict()).isEqualTo(CheckResult.Verdict.FAILURE);
    }

    @Test
    void theRefusalOfAnEarlierIncarnationExplainsNothing() throws ExecutionException, InterruptedException {
        assertThat(measure(INCARNATION - 1).message()).isEqualTo("no answer from UDP port 7402");
    }

    private CheckResult measure(long refusedIncarnation) throws ExecutionException, InterruptedException {
        report(refusedIncarnation);
        var measurement = new FutureTask<>(() -> statistics.measure(List.of(new LeaseChecks(N1, N3, 7402)),
                new TimingBudget("vm", 50, 500, 100, 300), _ -> true));
        var thread = Thread.ofPlatform().start(measurement);
        // It sleeps once it has taken the first report.
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        clock.advance(2_000);
        report(refusedIncarnation);
        return measurement.get().getFirst();
    }

    private void report(long refusedIncarnation) {
        statistics.received(new ToDaemon.RefusedBy(N3.value(), refusedIncarnation));
        statistics.health(new LeaseHealth(INCARNATION, 0, 100, 0, 0, 0, 0,
                List.of(new LeaseHealth.Peer(N3.value(), 60_000, 0, 0, 0, 0, 0, 0))));
    }
}
