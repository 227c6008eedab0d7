package io.fci.guard.linux;

import io.fci.guard.protocol.Steering;

/// The clock of everybody who cannot read [BootClock]: the launcher, a shell, the processes of a group (`CLOCK_BOOTTIME`,
/// `/proc/uptime`), and at the same rate the kernel's timers. Time services make it run up to a tenth too fast or too slow.
public final class SteeredClock {
    private SteeredClock() {}

    public static long now() {
        return KernelClock.read(KernelClock.BOOTTIME);
    }

    /// What this clock shows before [BootClock] reaches `deadlineNanos`, whatever is done to it until then.
    public static long before(long deadlineNanos) {
        // In this order a pause between the two makes it earlier.
        long now = now();
        return now + Steering.within(deadlineNanos - BootClock.now());
    }
}
