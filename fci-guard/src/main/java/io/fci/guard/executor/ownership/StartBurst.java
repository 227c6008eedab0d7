package io.fci.guard.executor.ownership;

import java.util.function.LongSupplier;

/// Detects that many resources are being started, as in the failover of a full node. Background work then leaves the
/// CPUs to them, for a limited time. Thread-safe.
public final class StartBurst {
    /// A longer time between two starts ends the burst.
    public static final long GAP_MILLIS = 300;
    static final int MIN_STARTS = 32;
    static final long MAX_NANOS = 5_000_000_000L;

    private final LongSupplier clock;
    private long starts;
    private long firstNanos;
    private long lastNanos;

    StartBurst(LongSupplier clock) {
        this.clock = clock;
    }

    public synchronized void requested() {
        long now = clock.getAsLong();
        if (starts == 0 || isOver(now)) {
            starts = 0;
            firstNanos = now;
        }
        starts++;
        lastNanos = now;
    }

    public synchronized boolean isActive() {
        long now = clock.getAsLong();
        return starts >= MIN_STARTS && !isOver(now) && now - firstNanos < MAX_NANOS;
    }

    private boolean isOver(long now) {
        return now - lastNanos >= GAP_MILLIS * 1_000_000;
    }
}
