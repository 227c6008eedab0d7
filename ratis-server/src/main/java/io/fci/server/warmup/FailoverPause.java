package io.fci.server.warmup;

import io.fci.time.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Holds back the warm-up while a node may be failing. In a JVM that has just started, the election needs the CPU and
/// the JIT compiler itself. Thread-safe.
public final class FailoverPause {
    /// From overdue heartbeats until the services have started elsewhere.
    static final Duration LENGTH = Duration.ofSeconds(1);
    private static final long POLL_NANOS = 50_000_000;

    private final Clock clock;
    private volatile long endNanos;

    public FailoverPause(Clock clock) {
        this.clock = clock;
        this.endNanos = clock.monotonicNanos();
    }

    public void begin() {
        endNanos = clock.monotonicNanos() + LENGTH.toNanos();
    }

    /// Returns when the pause has ended, or at the deadline.
    void await(long deadlineNanos) {
        while (holdsUntil(deadlineNanos) && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    boolean holdsUntil(long deadlineNanos) {
        long now = clock.monotonicNanos();
        return now - endNanos < 0 && now - deadlineNanos < 0;
    }
}
