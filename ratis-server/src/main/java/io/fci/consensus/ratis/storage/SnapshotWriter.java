package io.fci.consensus.ratis.storage;

import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.workaround.SnapshotDirectory;
import io.fci.time.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when a snapshot is due, and writes it in the background: a large state takes seconds, and a failover must
/// not wait for that.
///
/// Ratis purges the log only after its own call of `takeSnapshot`. So one call starts the write, and a later call moves
/// the finished file into place. Thread-safe.
public final class SnapshotWriter implements AutoCloseable {
    /// The interval at which [#needsCall] is polled.
    public static final long POLL_MILLIS = 250;

    /// A snapshot is due after this much log, or after the size of the last snapshot if that is larger.
    static final long MAX_LOG_BYTES = 32 << 20;
    /// A restarting node replays this many entries in well under a second.
    private static final long MIN_ENTRIES = 1_000;
    /// A larger state is written less often, so that snapshots stay a small part of the cost of an entry.
    private static final long SNAPSHOT_BYTES_PER_ENTRY = 1_024;

    /// One entry can hold hundreds of changes, and replay time follows their number. A snapshot for that reason waits
    /// for this long a pause, so that it does not compete with the failover that made the changes.
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWriter.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final SimpleStateMachineStorage storage;
    private final Path staging;
    private final long maxEntries;
    private final Clock clock;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("raft-snapshot").daemon().factory());

    // Guarded by this.
    private @Nullable Write write;
    private long snapshotIndex = -1;
    private long snapshotBytes;
    private long logBytes;
    private long changes;
    private long lastChangeNanos;
    private long notBeforeNanos;
    private boolean suspended;

    /// @param logBytes the part of the log that this snapshot covers
    private record Write(TermIndex position, long logBytes, long changes, CompletableFuture<MD5Hash> checksum) {}

    /// @param staging a file outside the snapshot directory, which Ratis replaces when it installs a leader's snapshot
    public SnapshotWriter(SimpleStateMachineStorage storage, Path staging, long maxEntries, Clock clock) {
        this.storage = storage;
        this.staging = staging;
        this.maxEntries = maxEntries;
        this.clock = clock;
        this.notBeforeNanos = clock.monotonicNanos();
    }

    public synchronized void applied(int entryBytes) {
        logBytes += entryBytes;
    }

    /// @param revisions by how many an entry has advanced the state
    public synchronized void changed(long revisions) {
        if (revisions > 0) {
            changes += revisions;
            lastChangeNanos = clock.monotonicNanos();
        }
    }

    /// Leaves the snapshot directory alone until [#restored].
    public synchronized void suspend() {
        suspended = true;
    }

    public synchronized void restored(long index, long bytes) {
        suspended = false;
        snapshotIndex = index;
        snapshotBytes = bytes;
        logBytes = 0;
        changes = 0;
    }

    /// Whether [#advance] has work to do.
    public synchronized boolean needsCall(long appliedIndex) {
        if (suspended || thread.isShutdown()) {
            return false;
        }
        if (write != null) {
            return write.checksum().isDone();
        }
        long entries = Math.min(maxEntries, Math.max(MIN_ENTRIES, snapshotBytes / SNAPSHOT_BYTES_PER_ENTRY));
        boolean slowReplay = changes >= entries && clock.monotonicNanos() - lastChangeNanos >= QUIET_PERIOD.toNanos();
        return (slowReplay || appliedIndex - snapshotIndex >= entries
                || logBytes >= Math.max(MAX_LOG_BYTES, snapshotBytes))
                && clock.monotonicNanos() - notBeforeNanos >= 0;
    }

    /// Starts to write `current` if a snapshot is due, or publishes a finished one.
    ///
    /// @return the index of the published snapshot, or -1
    public synchronized long advance(Snapshot current) {
        if (!needsCall(current.index())) {
            return -1;
        }
        var finished = write;
        if (finished == null) {
            write = new Write(TermIndex.valueOf(current.term(), current.index()), logBytes, changes,
                    CompletableFuture.supplyAsync(() -> stage(current), thread));
            return -1;
        }
        write = null;
        try {
            return publish(finished);
        } catch (IOException | CompletionException e) {
            notBeforeNanos = clock.monotonicNanos() + RETRY_DELAY.toNanos();
            LOG.error("Cannot write a snapshot; the Raft log grows until a retry succeeds: error={}",
                    Causes.sentence(e));
            return -1;
        }
    }

    private MD5Hash stage(Snapshot snapshot) {
        try {
            SnapshotFile.write(staging, snapshot);
            return MD5FileUtil.computeMd5ForFile(staging.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long publish(Write finished) throws IOException {
        var position = finished.position();
        var checksum = finished.checksum().join();
        if (position.getIndex() <= snapshotIndex) {
            // A newer snapshot has arrived from the leader.
            Files.delete(staging);
            return -1;
        }
        var file = storage.getSnapshotFile(position.getTerm(), position.getIndex()).toPath();
        snapshotBytes = Files.size(staging);
        Files.move(staging, file, StandardCopyOption.ATOMIC_MOVE);
        // Also syncs the directory, which makes the move durable.
        SnapshotDirectory.writeChecksum(file, checksum);
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, checksum), position));
        snapshotIndex = position.getIndex();
        logBytes -= finished.logBytes();
        changes -= finished.changes();
        return snapshotIndex;
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("The snapshot writer did not stop in time: timeout_s={}", CLOSE_TIMEOUT.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
