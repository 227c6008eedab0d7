package io.fci.client.lease;

import io.fci.client.lease.LeaseException.Reason;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// This process's right to act as the owner of its group, read from the node's lease file. It needs no RPC and no FCI
/// process, so the answer is correct even while those hang. Thread-safe.
///
/// ```java
/// Lease lease = Lease.fromEnvironment();
/// lease.onEnded(() -> Runtime.getRuntime().halt(1));
/// if (lease.validFor(Duration.ofMillis(20))) {
///     store.write(value, lease.epoch());
/// }
/// ```
///
/// A process can be paused between the check and the write. Only storage that rejects older epochs closes that gap.
public final class Lease implements AutoCloseable {
    private static final int FILE_BYTES = 24;
    /// Real leases last seconds, and those of the test kit one day.
    private static final Duration MAX_VALIDITY = Duration.ofDays(2);
    private static final int DEADLINE_OFFSET = 8;
    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /// Ownership can end before the deadline, and a write through a memory map raises no file system event.
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// No profile lets a process run this long with an expired lease.
    private static final Duration MAX_EXPIRED_RUN = Duration.ofSeconds(10);

    private final ByteBuffer file;
    private final long epoch;
    private final long maxExpiredRunNanos;
    private volatile boolean closed;
    private volatile boolean ended;
    private final LeaseEventListeners lossCallbacks = new LeaseEventListeners(() -> closed);
    private final LeaseEventListeners endCallbacks = new LeaseEventListeners(() -> closed);

    private Lease(ByteBuffer file, Duration maxExpiredRun) {
        this.file = file;
        this.maxExpiredRunNanos = maxExpiredRun.toNanos();
        this.epoch = (long) LONGS.getAcquire(file, 0);
    }

    /// Opens the file that `FCI_LEASE_FILE` names.
    ///
    /// @throws LeaseException if FCI did not start this process, or the file cannot be used
    public static Lease fromEnvironment() {
        return fromEnvironment(System.getenv());
    }

    /// Like [#fromEnvironment()], with the given variables.
    public static Lease fromEnvironment(Map<String, String> environment) {
        var path = environment.getOrDefault("FCI_LEASE_FILE", "");
        if (path.isEmpty()) {
            throw new LeaseException(Reason.NOT_MANAGED, "FCI_LEASE_FILE is not set; FCI did not start this process");
        }
        var lease = open(Path.of(path));
        var expected = environment.get("FCI_EPOCH");
        if (expected != null && !expected.equals(Long.toString(lease.epoch))) {
            throw new LeaseException(Reason.MALFORMED,
                    "the lease file " + path + " is for epoch " + lease.epoch + ", but FCI_EPOCH is " + expected);
        }
        return lease;
    }

    /// Opens a lease file.
    ///
    /// @throws LeaseException if the file cannot be used
    public static Lease open(Path path) {
        return open(path, MAX_EXPIRED_RUN);
    }

    static Lease open(Path path, Duration maxExpiredRun) {
        var lease = new Lease(map(path), maxExpiredRun);
        if (lease.epoch <= 0) {
            throw new LeaseException(Reason.MALFORMED, "the lease file " + path + " holds no epoch");
        }
        // This also reports an unusable clock now, not at the first write.
        if (lease.remaining().compareTo(MAX_VALIDITY) > 0) {
            throw new LeaseException(Reason.MALFORMED, path + " is not a lease file: its deadline is too far ahead");
        }
        return lease;
    }

    /// The fencing token. Every later owner of the group has a higher one.
    public long epoch() {
        return epoch;
    }

    /// How long this process may still act; zero if it may not, or after [#close]. The node extends the lease in short
    /// steps, so the value is at most 450 ms with the `vm` profile. It is rounded down by at most 10 ms. After a
    /// suspension it is positive again.
    ///
    /// @throws LeaseException if the clock cannot be read
    public Duration remaining() {
        while (true) {
            long deadline = deadline();
            long now = BootClock.nanos();
            // If this thread was paused between the two reads, the node may have extended the lease meanwhile.
            if (deadline() == deadline) {
                return deadline == 0 || deadline <= now ? Duration.ZERO : Duration.ofNanos(deadline - now);
            }
        }
    }

    /// Whether the lease lasts longer than `needed`.
    ///
    /// @throws LeaseException if the clock cannot be read
    public boolean validFor(Duration needed) {
        var remaining = remaining();
        return !remaining.isZero() && remaining.compareTo(needed) > 0;
    }

    /// Runs `callback` once, on a daemon thread, within about 20 ms after the lease expires or ownership ends. An
    /// unreadable clock counts as a loss. Nothing runs after [#close].
    ///
    /// An expired lease can become valid again: it also expires just before FCI suspends the process during a pause of
    /// the machine or the network. A callback that exits the process turns that pause into a restart; use [#onEnded]
    /// to ride through it. A callback that does not exit must not stop the service for good.
    public void onLost(Runnable callback) {
        lossCallbacks.add(callback, this::awaitLoss);
    }

    /// Runs `callback` once, on a daemon thread, when this process can never act again. It does not run for a
    /// suspension after which the process continues. Nothing runs after [#close]. The callback should exit the process.
    ///
    /// It runs within about 20 ms after ownership ends. It also runs if the clock is unreadable, or if the process has
    /// kept running for 10 s with an expired lease, because FCI has then failed to freeze or kill it. From then on
    /// [#remaining] is zero.
    ///
    /// The lease expires before it ends, so check [#validFor] before each critical action.
    public void onEnded(Runnable callback) {
        endCallbacks.add(callback, this::awaitEnd);
    }

    /// Stops monitoring. This does not give up ownership.
    @Override
    public void close() {
        closed = true;
    }

    private long deadline() {
        return closed || ended ? 0 : (long) LONGS.getAcquire(file, DEADLINE_OFFSET);
    }

    private void awaitLoss() {
        for (var left = remaining(); !left.isZero(); left = remaining()) {
            LockSupport.parkNanos(Math.min(left.toNanos(), POLL_NANOS));
        }
    }

    private void awaitEnd() {
        try {
            long expiredNanos = 0;
            while (deadline() != 0 && expiredNanos < maxExpiredRunNanos) {
                long before = System.nanoTime();
                LockSupport.parkNanos(POLL_NANOS);
                // A suspension of any length counts as one poll: only time in which this process ran matters.
                expiredNanos = remaining().isZero()
                        ? expiredNanos + Math.min(System.nanoTime() - before, POLL_NANOS)
                        : 0;
            }
        } finally {
            ended = true;
        }
    }

    private static ByteBuffer map(Path path) {
        try {
            // Checked first, because opening a named pipe would block.
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (!attributes.isRegularFile() || attributes.size() != FILE_BYTES) {
                throw new LeaseException(Reason.MALFORMED,
                        path + " is not a lease file, which is a regular file of " + FILE_BYTES + " bytes");
            }
            try (var channel = FileChannel.open(path)) {
                return channel.map(FileChannel.MapMode.READ_ONLY, 0, FILE_BYTES);
            }
        } catch (NoSuchFileException e) {
            throw new LeaseException(Reason.MISSING, "the lease file " + path + " does not exist: ownership has ended,"
                    + " or the file is not visible to this process", e);
        } catch (IOException e) {
            throw new LeaseException(Reason.UNREADABLE, "cannot read the lease file " + path + ": " + e, e);
        }
    }
}
