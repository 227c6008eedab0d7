package io.fci.time;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest {
    private static final long PATIENT_SECONDS = 30;

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Semaphore begun = new Semaphore(0);

    @Test
    void aWakeUpDuringAStepIsNotLost() throws InterruptedException {
        var finish = new Semaphore(0);
        try (var task = new BackgroundTask("test", failure::complete).start(Duration.ZERO, () -> {
            begun.release();
            finish.acquire();
            return BackgroundTask.UNTIL_WOKEN;
        })) {
            assertThat(begun.tryAcquire(scaled(PATIENT_SECONDS), TimeUnit.SECONDS)).isTrue();
            task.wake();
            finish.release();

            assertThat(begun.tryAcquire(scaled(PATIENT_SECONDS), TimeUnit.SECONDS)).isTrue();
        }
        assertThat(failure).as("closing interrupts the step, which is no failure").isNotDone();
    }

    @Test
    void aPeriodicTaskRepeatsUntilItFails() throws ExecutionException, InterruptedException, TimeoutException {
        try (var _ = new BackgroundTask("test", failure::complete).every(Duration.ofMillis(1), () -> {
            begun.release();
            assertThat(begun.availablePermits()).isLessThan(3);
        })) {
            assertThat(failure.get(scaled(PATIENT_SECONDS), TimeUnit.SECONDS)).isInstanceOf(AssertionError.class);
        }
        assertThat(begun.availablePermits()).isEqualTo(3);
    }
}
