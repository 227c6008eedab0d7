package io.fci.client.lease;

import io.fci.client.lease.LeaseException.Reason;
import java.io.FileInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// `CLOCK_BOOTTIME`, the clock of lease deadlines. Only code that writes lease files, such as a test, needs this class.
///
/// Java 17 cannot read that clock directly. `System.nanoTime()` stops during suspend, so alone it would extend a lease.
/// `/proc/uptime` includes suspend, but is rounded down to 10 ms.
public final class BootClock {
    private static final long RESOLUTION_NANOS = 10_000_000;
    private static final Path UPTIME = Path.of("/proc/uptime");
    private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

    private BootClock() {}

    /// The current time, rounded up by at most 10 ms. FCI runs only on Linux, so elsewhere only tests write lease files,
    /// and this returns `System.nanoTime()`.
    ///
    /// @throws LeaseException with the reason `NO_CLOCK` if `/proc/uptime` is hidden or virtualised
    public static long nanos() {
        long monotonic = System.nanoTime();
        return LINUX ? nanos(UPTIME, monotonic) : monotonic;
    }

    /// @param monotonicNanos `CLOCK_MONOTONIC`, read before this call
    static long nanos(Path uptime, long monotonicNanos) {
        long boot = read(uptime) + RESOLUTION_NANOS;
        // The real boot clock is never behind the monotonic one. A clock that lags would extend the lease by its lag.
        if (boot < monotonicNanos) {
            throw new LeaseException(Reason.NO_CLOCK, uptime + " shows a container's uptime, not the kernel's boot"
                    + " clock; use FciClient.instances().checkOwnership instead of the lease file");
        }
        return boot;
    }

    private static long read(Path uptime) {
        // Unlike a file channel, this stream also works on an interrupted thread.
        try (var in = new FileInputStream(uptime.toFile())) {
            var text = new String(in.readNBytes(64), StandardCharsets.US_ASCII);
            return new BigDecimal(text.split(" ", 2)[0]).movePointRight(9).longValueExact();
        } catch (IOException | NumberFormatException | ArithmeticException e) {
            throw new LeaseException(Reason.NO_CLOCK, "cannot read the boot clock from " + uptime + ": " + e, e);
        }
    }
}
