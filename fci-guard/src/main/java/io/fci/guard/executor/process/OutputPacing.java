package io.fci.guard.executor.process;

import io.fci.guard.linux.BootClock;
import java.util.concurrent.locks.LockSupport;

/// Limits the reader and the writer of output to about a tenth of a CPU each. They keep the guard's real-time priority:
/// every garbage collection waits for all threads, so a preempted one would delay the lease thread.
final class OutputPacing {
    private static final int PAUSE_PER_WORK = 9;
    /// Longer work was mostly waiting, for the disk or a CPU.
    private static final long MAX_PAUSE_NANOS = 10_000_000;
    private static final long RETRY_NANOS = 100_000_000;

    private OutputPacing() {}

    static void pauseAfterWork(long beganNanos, long minNanos) {
        LockSupport.parkNanos(Math.clamp(PAUSE_PER_WORK * (BootClock.now() - beganNanos), minNanos, MAX_PAUSE_NANOS));
    }

    static void pauseAfterError() {
        LockSupport.parkNanos(RETRY_NANOS);
    }
}
