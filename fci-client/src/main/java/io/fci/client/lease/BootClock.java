package io.fci.client.lease;

import io.fci.client.lease.LeaseException.Reason;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// `CLOCK_BOOTTIME`, the clock of lease deadlines. Only code that writes lease files, such as a test, needs this class.
///
/// Java 17 cannot read that clock directly. `System.nanoTime()` stops during suspend, so alone it would extend a lease.
/// `/proc/uptime` includes suspend, but is rounded down to 10 ms.
public final class BootClock {
    private static final long RESOLUTION_NANOS = 10_000_000;
    private static final int MAX_LINE_BYTES = 64;
    private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

    private static BootClock system;

    private final Path path;
    /// Stays open, so that a process that runs out of file descriptors keeps its lease. Unlike a file channel, it
    /// survives an interrupt.
    private final RandomAccessFile uptime;

    private BootClock(Path path) throws IOException {
        this.path = path;
        this.uptime = new RandomAccessFile(path.toFile(), "r");
    }

    /// The current time, rounded up by at most 10 ms. FCI runs only on Linux, so elsewhere only tests write lease files,
    /// and this returns `System.nanoTime()`.
    ///
    /// @throws LeaseException with the reason `NO_CLOCK` if `/proc/uptime` is hidden or virtualised, or if a time
    ///     namespace shifts this process's clocks
    public static long nanos() {
        long monotonic = System.nanoTime();
        return LINUX ? system().read(monotonic) : monotonic;
    }

    private static synchronized BootClock system() {
        if (system == null) {
            system = open(Path.of("/proc"));
        }
        return system;
    }

    /// Rejects a clock that may lag behind the guard's, because it would extend every lease by its lag.
    static BootClock open(Path proc) {
        var uptime = proc.resolve("uptime");
        var self = proc.resolve("self");
        try {
            if (!Files.getAttribute(uptime, "unix:dev").equals(Files.getAttribute(self, "unix:dev"))) {
                throw unusable(uptime + " is provided by a container runtime, not by the kernel");
            }
            if (hasOffset(self.resolve("timens_offsets"))) {
                throw unusable("a time namespace shifts the clocks of this process");
            }
            return new BootClock(uptime);
        } catch (IOException e) {
            throw unreadable(uptime, e);
        }
    }

    /// The offset cannot simply be subtracted, because the guard may run in the same namespace.
    private static boolean hasOffset(Path offsets) throws IOException {
        try {
            // Each line holds a clock, seconds and nanoseconds.
            return !Files.readAllLines(offsets).stream().allMatch(line -> line.matches("\\S+ +0 +0"));
        } catch (NoSuchFileException noTimeNamespaces) {
            return false;
        }
    }

    /// @param monotonicNanos `CLOCK_MONOTONIC`, read before this call
    long read(long monotonicNanos) {
        long boot;
        try {
            boot = new BigDecimal(line().split(" ", 2)[0]).movePointRight(9).longValueExact() + RESOLUTION_NANOS;
        } catch (IOException | NumberFormatException | ArithmeticException e) {
            throw unreadable(path, e);
        }
        // The real boot clock is never behind the monotonic one.
        if (boot < monotonicNanos) {
            throw unusable(path + " shows a container's uptime, not the kernel's boot clock");
        }
        return boot;
    }

    private synchronized String line() throws IOException {
        var bytes = new byte[MAX_LINE_BYTES];
        uptime.seek(0);
        return new String(bytes, 0, Math.max(0, uptime.read(bytes)), StandardCharsets.US_ASCII);
    }

    private static LeaseException unusable(String why) {
        return new LeaseException(Reason.NO_CLOCK,
                why + "; use FciClient.instances().checkOwnership instead of the lease file");
    }

    private static LeaseException unreadable(Path uptime, Exception cause) {
        return new LeaseException(Reason.NO_CLOCK, "cannot read the boot clock from " + uptime + ": " + cause, cause);
    }
}
