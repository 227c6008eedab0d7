package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the segments that the archive may lack, on the volume of the WAL. They are copies and not links, because the
/// server and `pg_rewind` write into old files.
final class ArchiveSpool {
    /// The spool must not take the space that the server or a rewind needs.
    private static final int RESERVED_SEGMENTS = 16;
    private static final int MAX_UNVERIFIED = 16;

    private final PgLayout layout;
    private final WalFiles wal;
    private @Nullable Path directory;

    ArchiveSpool(PgLayout layout, WalFiles wal) {
        this.layout = layout;
        this.wal = wal;
    }

    private Path directory() throws IOException {
        if (directory == null) {
            directory = layout.spool();
        }
        return directory;
    }

    List<WalFiles.Segment> segments() throws IOException {
        return wal.segmentsIn(directory());
    }

    /// Those in the server's directory that are whole and belong to the set.
    List<WalFiles.Segment> candidates(WalRanges needed) throws IOException {
        var present = wal.segmentsIn(wal.directory());
        var found = new ArrayList<WalFiles.Segment>();
        for (var segment : present) {
            if (needed.contains(segment) && (wal.isComplete(segment) || hasSuccessor(segment, present))) {
                found.add(segment);
            }
        }
        return found;
    }

    /// A power failure can lose the last status file. The server syncs a segment before it writes to the next one.
    private boolean hasSuccessor(WalFiles.Segment segment, List<WalFiles.Segment> present) throws IOException {
        for (var next : present) {
            if (next.number() == segment.number() + 1 && next.timeline() >= segment.timeline() && wal.isWritten(next)) {
                return wal.isWritten(segment);
            }
        }
        return false;
    }

    /// The same on a primary, for earlier timelines. It has replayed them, even if their status files were never
    /// written.
    List<WalFiles.Segment> replayed(WalRanges needed) throws IOException {
        var found = new ArrayList<WalFiles.Segment>();
        for (var segment : needed.isEmpty() ? List.<WalFiles.Segment>of() : wal.segmentsIn(wal.directory())) {
            if (needed.contains(segment) && (wal.isComplete(segment) || wal.isWritten(segment))) {
                found.add(segment);
            }
        }
        return found;
    }

    private long maxSegments() throws IOException {
        return (layout.walLimitMegabytes() << 20) / wal.segmentBytes();
    }

    Path file(WalFiles.Segment segment) throws IOException {
        return directory().resolve(wal.name(segment));
    }

    /// Stops at `wal_limit`, or before the volume is full. The archive then gets a gap unless another copy has the
    /// rest.
    void copy(List<WalFiles.Segment> wanted) throws IOException {
        copy(wanted, maxSegments());
    }

    /// For the server's own segments at a promotion or a rebuild. No other copy may have them, and they come only once.
    void copyBeyondLimit(List<WalFiles.Segment> wanted) throws IOException {
        copy(wanted, Long.MAX_VALUE);
    }

    private void copy(List<WalFiles.Segment> wanted, long limit) throws IOException {
        var present = Set.copyOf(segments());
        var missing = wanted.stream().filter(segment -> !present.contains(segment)).toList();
        long room = missing.isEmpty() ? 0 : limit - present.size();
        for (var segment : missing) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("cancelled");
            }
            if (room-- <= 0 || !hasRoom()) {
                return;
            }
            copy(segment);
        }
    }

    boolean has(WalFiles.Segment segment) throws IOException {
        return Files.exists(file(segment));
    }

    /// Whether the volume can spare another segment.
    boolean hasRoom() throws IOException {
        return freeSegments() > reservedSegments();
    }

    private long freeSegments() throws IOException {
        return Files.getFileStore(HostMounts.existing(directory())).getUsableSpace() / wal.segmentBytes();
    }

    private long reservedSegments() throws IOException {
        return Math.max(RESERVED_SEGMENTS, PgArchive.keptSegments(layout, wal));
    }

    /// A former primary's backlog may exceed `wal_limit`. No other copy has all of it, so it stays until the server has
    /// used half of its reserve. The other half keeps a copied segment from displacing an older one.
    void trim() throws IOException {
        trim(freeSegments());
    }

    void trim(long freeSegments) throws IOException {
        long missing = reservedSegments() / 2 - freeSegments;
        if (missing > 0) {
            discard(Math.min(missing, segments().size() - maxSegments()));
        }
    }

    interface Download {
        void into(Path file) throws IOException, InterruptedException;
    }

    /// Takes a segment from another copy, within the limits.
    ///
    /// @return false if there is no room, or if the other copy did not send all of it
    boolean receive(WalFiles.Segment segment, Download download) throws IOException, InterruptedException {
        if (segments().size() >= maxSegments() || !hasRoom()) {
            return false;
        }
        var next = create().resolve("new");
        try {
            download.into(next);
            if (Files.size(next) == wal.segmentBytes()) {
                DurableFile.sync(next);
                Files.move(next, file(segment), StandardCopyOption.ATOMIC_MOVE);
                DurableFile.sync(directory());
            }
            return has(segment);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /// Ignores the limits.
    ///
    /// @return whether the spool has it
    boolean copy(WalFiles.Segment segment) throws IOException {
        var next = create().resolve("new");
        try {
            if (Files.notExists(file(segment))) {
                Files.copy(wal.file(segment), next, StandardCopyOption.REPLACE_EXISTING);
                DurableFile.sync(next);
                // The server renames a file before it uses it again.
                if (Files.exists(wal.file(segment))) {
                    Files.move(next, file(segment), StandardCopyOption.ATOMIC_MOVE);
                    DurableFile.sync(directory());
                }
            }
            return has(segment);
        } catch (NoSuchFileException recycled) {
            return false;
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /// Takes segments from a server that does not run, and no longer needs them.
    void move(List<WalFiles.Segment> segments) throws IOException {
        for (var segment : segments) {
            Files.move(wal.file(segment), create().resolve(wal.name(segment)), StandardCopyOption.ATOMIC_MOVE);
            Files.deleteIfExists(wal.ready(segment));
            Files.deleteIfExists(wal.done(segment));
        }
        if (!segments.isEmpty()) {
            DurableFile.sync(directory());
        }
        trim();
    }

    /// Gives up the oldest, because the standbys have kept those.
    void discard(long count) throws IOException {
        for (var segment : segments().stream().limit(Math.max(0, count)).toList()) {
            System.err.println("fci-copy: no room to keep " + wal.name(segment) + " for the archive");
            Files.delete(file(segment));
        }
    }

    Path unverified() throws IOException {
        return Path.of(directory() + "-unverified");
    }

    /// Keeps a segment that is only assumed to be in the archive, for an operator.
    void keepUnverified(WalFiles.Segment segment) throws IOException {
        Files.move(file(segment), Files.createDirectories(unverified()).resolve(wal.name(segment)),
                StandardCopyOption.ATOMIC_MOVE);
        for (var old : wal.segmentsIn(unverified()).reversed().stream().skip(MAX_UNVERIFIED).toList()) {
            Files.delete(unverified().resolve(wal.name(old)));
        }
    }

    /// Deletes what is archived, and what has diverged.
    void keepOnly(WalRanges needed) throws IOException {
        for (var segment : segments()) {
            if (!needed.contains(segment)) {
                Files.delete(file(segment));
            }
        }
    }

    private Path create() throws IOException {
        return PgData.createDirectories(directory());
    }
}
