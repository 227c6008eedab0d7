package io.fci.guard.executor.process;

import io.fci.guard.linux.BootClock;
import io.fci.guard.log.Log;
import java.util.concurrent.atomic.AtomicLong;

/// Logs at most one warning a minute, because a full disk fails every write. Thread-safe.
final class OutputWarnings {
    private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;

    private final AtomicLong nextWarningNanos = new AtomicLong();
    private final Log log;

    OutputWarnings(Log log) {
        this.log = log;
    }

    void warn(String message, Exception error) {
        long now = BootClock.now();
        long next = nextWarningNanos.get();
        if (now >= next && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
            log.warn(message, "error", error);
        }
    }
}
