package io.fci.client;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// Runs a task after each signal, never twice at the same time. Signals that arrive during a run cause one more run.
final class SerialTask {
    private final Executor executor;
    private final Runnable task;
    private final AtomicLong signals = new AtomicLong();

    /// @param task must not throw
    SerialTask(Executor executor, Runnable task) {
        this.executor = executor;
        this.task = task;
    }

    void signal() {
        if (signals.getAndIncrement() == 0) {
            executor.execute(this::run);
        }
    }

    private void run() {
        for (long handled = signals.get(); handled > 0; handled = signals.addAndGet(-handled)) {
            task.run();
        }
    }
}
