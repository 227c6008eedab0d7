package io.fci.testkit;

import io.fci.client.lease.BootClock;
import io.fci.client.lease.LeaseException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/// The lease file of one epoch, in the format of docs/lease-file.md.
final class SimulatedLease {
    /// Only a fault ends a lease, never a busy machine or a breakpoint.
    static final Duration VALIDITY = Duration.ofDays(1);
    private static final int FILE_BYTES = 24;
    private static final int DEADLINE_OFFSET = 8;
    private static final int COPY_OFFSET = 16;
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    private final Path path;
    private final ByteBuffer memory;

    SimulatedLease(Path path, long epoch) throws IOException {
        this.path = path;
        try (var channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES);
        }
        LONGS.setRelease(memory, 0, epoch);
        renew();
    }

    private static long nextDeadline() {
        try {
            return BootClock.nanos() + VALIDITY.toNanos();
        } catch (LeaseException noClock) {
            // Only a service that opens its lease needs the clock, and it gets this exception itself.
            return Long.MAX_VALUE;
        }
    }

    Path path() {
        return path;
    }

    void renew() {
        setDeadline(nextDeadline());
    }

    /// Leaves a deadline in the past, as during a suspension.
    void expire() {
        setDeadline(1);
    }

    void end() {
        setDeadline(0);
        delete(path);
    }

    /// Windows cannot delete a file that is still mapped.
    static void delete(Path path) {
        if (!path.toFile().delete() && Files.exists(path)) {
            path.toFile().deleteOnExit();
        }
    }

    private void setDeadline(long nanos) {
        LONGS.setRelease(memory, COPY_OFFSET, nanos);
        LONGS.setRelease(memory, DEADLINE_OFFSET, nanos);
    }
}
