package io.fci.testkit;

import io.fci.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Advances only with the steps of the simulated copies, so that a breakpoint never makes one look hung.
final class TickClock implements Clock {
    static final Duration TICK = Duration.ofMillis(50);

    private final AtomicLong nanos = new AtomicLong();

    void tick() {
        nanos.addAndGet(TICK.toNanos());
    }

    @Override
    public long monotonicNanos() {
        return nanos.get();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
