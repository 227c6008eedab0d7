package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records, outside the log, the last entry that this node acknowledged. Without it, a log whose last entries were
/// zeroed or cut off by a disk fault looks like a healthy log that is shorter.
///
/// The record is written before each acknowledgement but synced in the background, so a commit waits for no second
/// sync. It is therefore exact while the machine stays up, and a lower bound after a reboot. Thread-safe.
final class LogWatermark implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogWatermark.class);
    /// Term, index, commit index and boot id, followed by their CRC32C. One sector, so the write is atomic.
    private static final int CONTENT_BYTES = 5 * Long.BYTES;

    private final Path file;
    private final UUID boot;
    /// Not a channel: Ratis interrupts its threads, which would close one.
    private @Nullable RandomAccessFile output;
    private long term;
    private long index = -1;
    private long commitIndex = -1;
    private boolean dirty;
    private boolean closed;
    private volatile boolean directorySynced;
    private volatile TermIndex entry = TermIndex.INITIAL_VALUE;

    /// @param commitIndex the highest index that is known to be committed, or -1
    /// @param exact no later entry was acknowledged
    record Mark(TermIndex entry, long commitIndex, boolean exact) {
        static final Mark UNKNOWN = new Mark(TermIndex.INITIAL_VALUE, -1, false);
    }

    LogWatermark(Path file, UUID boot) {
        this.file = file;
        this.boot = boot;
    }

    Path file() {
        return file;
    }

    /// Earlier releases wrote no watermark.
    Mark read() throws IOException {
        if (!Files.exists(file)) {
            return Mark.UNKNOWN;
        }
        var bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.limit() < CONTENT_BYTES + Integer.BYTES || bytes.getInt(CONTENT_BYTES) != checksum(bytes)) {
            LOG.warn("The watermark file is damaged; checking the Raft log without it: file={}", file);
            return Mark.UNKNOWN;
        }
        return new Mark(TermIndex.valueOf(bytes.getLong(), bytes.getLong()), bytes.getLong(),
                boot.equals(new UUID(bytes.getLong(), bytes.getLong())));
    }

    /// The entry must be flushed, or a power loss would look like damage.
    ///
    /// @param committed an index that is known to be committed, or -1
    synchronized void advance(long newTerm, long newIndex, long committed) throws IOException {
        if (newTerm > term || (newTerm == term && newIndex > index)) {
            write(newTerm, newIndex, Math.max(commitIndex, committed));
        } else if (committed > commitIndex) {
            write(term, index, committed);
        }
    }

    private void write(long newTerm, long newIndex, long newCommitIndex) throws IOException {
        if (closed) {
            throw new IOException(file + " is closed");
        }
        if (output == null) {
            output = new RandomAccessFile(file.toFile(), "rw");
        }
        var bytes = ByteBuffer.allocate(CONTENT_BYTES + Integer.BYTES).putLong(newTerm).putLong(newIndex)
                .putLong(newCommitIndex).putLong(boot.getMostSignificantBits()).putLong(boot.getLeastSignificantBits());
        output.seek(0);
        output.write(bytes.putInt(checksum(bytes)).array());
        term = newTerm;
        index = newIndex;
        commitIndex = newCommitIndex;
        dirty = true;
        entry = TermIndex.valueOf(newTerm, newIndex);
    }

    /// The last one that this process has recorded. Does not wait for a stalled write.
    TermIndex entry() {
        return entry;
    }

    /// Does not block writers.
    void sync() throws IOException {
        synchronized (this) {
            if (!dirty) {
                return;
            }
            dirty = false;
        }
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(false);
        }
        if (!directorySynced) {
            DurableFiles.syncDirectory(file.getParent());
            directorySynced = true;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (output != null) {
            output.close();
        }
    }

    private static int checksum(ByteBuffer bytes) {
        var checksum = new CRC32C();
        checksum.update(bytes.array(), 0, CONTENT_BYTES);
        return (int) checksum.getValue();
    }
}
