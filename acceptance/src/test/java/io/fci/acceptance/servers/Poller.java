package io.fci.acceptance.servers;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Repeats a task in the background. A task that throws fails the test.
final class Poller implements AutoCloseable {
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> repetitions;

    Poller(Duration pause, Runnable task) {
        repetitions = executor.scheduleWithFixedDelay(task, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    void check() {
        if (repetitions.state() == Future.State.FAILED) {
            throw new AssertionError("a background task failed", repetitions.exceptionNow());
        }
    }

    @Override
    public void close() {
        executor.close();
        check();
    }
}
