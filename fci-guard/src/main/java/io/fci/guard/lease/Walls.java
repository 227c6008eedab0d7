package io.fci.guard.lease;

import io.fci.guard.protocol.Steering;

/// What the launcher and the kernel are told, who end things when the guard does not. Neither can read the clock that a lease is
/// counted by; theirs are steered (see [Steering]). So they are told less than is left.
public final class Walls {
    /// The kernel's timers are late by up to a tick (10 ms at most), and a renewal takes time.
    private static final long GATE_MARGIN_NANOS = 20_000_000;

    /// Kernels count in ticks of up to 10 ms, and before 6.12 take a time of no whole tick for one that never ends.
    public static final long LEAST_GATE_MILLIS = 10;

    private static final long MILLI = 1_000_000;

    /// A renewal of the gate is rounded down to so many parts of the lease.
    public static final int GATE_STEPS = 24;

    private Walls() {}

    /// The gate stays open at least this long after it was given a deadline, unless the kernel's clock is slewed.
    static long minGateNanos(long left, long leaseNanos) {
        return (gateMillis(left) - Math.ceilDiv(gateMillis(leaseNanos), GATE_STEPS)) * MILLI;
    }

    /// For how long the kernel may hold the gate open; 0: not at all.
    ///
    /// @param left of the lease
    public static long gateMillis(long left) {
        long millis = Steering.within(left - GATE_MARGIN_NANOS) / MILLI;
        return millis < LEAST_GATE_MILLIS ? 0 : millis;
    }
}
