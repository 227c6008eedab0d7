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
    private static final long HUNDREDTH = 10_000_000;
    private static final int PART_OF_REACTION = 10;
    private static final int PART_AT_MOST = 2;

    private Walls() {}

    /// The reading of `/proc/uptime`, which is rounded down to hundredths of a second, at which the launcher ends the groups.
    ///
    /// It lies behind the deadline of the lease by a tenth of what the profile allows for the end of everything: on a machine
    /// whose processors are all busy, a killed process itself needs most of that to get its turn and die. A guard that is
    /// alive ends the groups itself, at the deadline; one that is late by a moment may find that its lease was renewed in
    /// time. But however slow the launcher's clock is, half of what the profile allows is left then. For that it may lie
    /// before the deadline of a long lease, which nobody notices whose renewals are acknowledged.
    ///
    /// @param steered what that clock shows now; @param left of the lease
    public static long launcherHundredths(long steered, long left, long reactionNanos) {
        long wanted = steered + left + reactionNanos / PART_OF_REACTION;
        long latest = steered + Steering.within(left + reactionNanos / PART_AT_MOST);
        return Math.min(Math.ceilDiv(wanted, HUNDREDTH), Math.floorDiv(latest, HUNDREDTH));
    }

    /// For how long the kernel may hold the gate open; 0: not at all.
    ///
    /// @param left of the lease
    public static long gateMillis(long left) {
        long millis = Steering.within(left - GATE_MARGIN_NANOS) / MILLI;
        return millis < LEAST_GATE_MILLIS ? 0 : millis;
    }
}
