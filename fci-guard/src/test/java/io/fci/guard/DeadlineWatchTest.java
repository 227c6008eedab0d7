package io.fci.guard;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.linux.BootClock;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeadlineWatchTest {
    @Test
    void itWakesAtEachDeadlineThatPassesAndNotBefore() throws InterruptedException {
        var woken = new LinkedBlockingQueue<Long>();
        var watch = new DeadlineWatch(() -> woken.add(BootClock.now()));
        watch.start();
        for (long ahead : new long[]{-1_000_000_000L, 30_000_000, 60_000_000}) {
            long deadline = BootClock.now() + ahead;
            watch.until(deadline);
            assertThat(woken.poll(scaled(30), TimeUnit.SECONDS)).isGreaterThanOrEqualTo(deadline);
        }
        assertThat(woken).isEmpty();
    }

    @Test
    void aDeadlineThatMovesEarlierIsNotMissed() throws InterruptedException {
        var woken = new LinkedBlockingQueue<Long>();
        var watch = new DeadlineWatch(() -> woken.add(BootClock.now()));
        watch.start();
        for (long ahead : new long[]{3_600_000_000_000L, 1_800_000_000_000L}) {
            watch.until(BootClock.now() + ahead);
            assertThat(woken.poll(20, TimeUnit.MILLISECONDS)).isNull();
        }
        long deadline = BootClock.now() + 10_000_000;
        watch.until(deadline);
        assertThat(woken.poll(scaled(30), TimeUnit.SECONDS)).isGreaterThanOrEqualTo(deadline);
    }
}
