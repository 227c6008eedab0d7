package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import io.fci.consensus.ratis.workaround.SegmentFile.Frame;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the log loadable after a crash or a disk fault, and tracks which acknowledged entries it lacks.
///
/// Ratis refuses a log with a torn entry and accepts one whose last entries are missing. Here both are cut back to
/// their intact entries ([SegmentRepair]). If the node may have acknowledged more ([LogWatermark]), its vote is
/// restricted until it has caught up ([VoteFloor]).
public final class LogRecovery implements AutoCloseable {
    /// How far the watermark may lag behind after a power loss.
    public static final long SYNC_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
    private static final String DISCARDED = "discarded";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final LogWatermark watermark;
    private final VoteFloor floor;
    private final long lastClosedIndex;
    private final long intactCommitIndex;

    private LogRecovery(LogWatermark watermark, VoteFloor floor, long lastClosedIndex, long intactCommitIndex) {
        this.intactCommitIndex = intactCommitIndex;
        this.watermark = watermark;
        this.floor = floor;
        this.lastClosedIndex = lastClosedIndex;
    }

    /// Call before Ratis opens the log.
    ///
    /// @param current the directory of the segments; it does not exist at the first start
    /// @param peers the Raft IDs of the other voters
    public static LogRecovery run(Path current, Set<String> peers) throws IOException {
        return run(current, peers, boot());
    }

    /// An unknown boot counts as a reboot, which is the cautious case.
    private static UUID boot() throws IOException {
        return Files.isReadable(BOOT_ID) ? UUID.fromString(Files.readString(BOOT_ID).strip()) : UUID.randomUUID();
    }

    /// Moves all entries and snapshots aside. The node keeps its term and vote, and then votes like one that has lost the
    /// end of its log. Call before [#run].
    ///
    /// @param log the directory of the log and its snapshots
    /// @return where the files are now
    public static Path discard(Path log) throws IOException {
        var current = log.resolve(RaftStorageDirectory.CURRENT_DIR_NAME);
        var segments = SegmentFile.scanAll(current);
        var snapshot = SnapshotDirectory.latest(log);
        try (var watermark = new LogWatermark(log.resolve("acknowledged"), boot())) {
            var mark = watermark.read();
            var last = max(mark.entry(), lastWritten(segments, snapshot, new TermAndVote(current)));
            long compacted = segments.isEmpty() ? -1 : segments.getFirst().start() - 1;
            watermark.advance(last.getTerm(), last.getIndex(),
                    Math.max(mark.commitIndex(), Math.max(snapshot.getIndex(), compacted)));
            watermark.sync();
        }
        var backup = log.resolve(DISCARDED);
        SegmentRepair.renewBackup(backup);
        // In this order, the next start still finds the damage after a crash.
        for (var segment : segments.reversed()) {
            Files.move(segment.path(), backup.resolve(segment.path().getFileName()));
        }
        DurableFiles.syncDirectory(backup);
        DurableFiles.syncDirectory(current);
        var snapshots = log.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        if (Files.exists(snapshots)) {
            Files.move(snapshots, backup.resolve(snapshots.getFileName()));
        }
        Files.createDirectory(snapshots);
        DurableFiles.syncDirectory(log);
        return backup;
    }

    static LogRecovery run(Path current, Set<String> peers, UUID boot) throws IOException {
        var watermark = new LogWatermark(current.resolveSibling("acknowledged"), boot);
        if (!new TermAndVote(current).exists()) {
            var empty = TermIndex.INITIAL_VALUE;
            return new LogRecovery(watermark, new VoteFloor(empty, empty, -1, peers, false), -1, -1);
        }
        try {
            return recover(current, peers, watermark);
        } catch (IOException e) {
            watermark.close();
            throw e;
        }
    }

    private static LogRecovery recover(Path current, Set<String> peers, LogWatermark watermark) throws IOException {
        var segments = SegmentFile.scanAll(current);
        var snapshot = SnapshotDirectory.requireCovering(current.getParent(),
                segments.isEmpty() ? 0 : segments.getFirst().start());
        var repair = new SegmentRepair(segments, snapshot);
        var last = repair.last();
        var mark = watermark.read();
        var stranded = segments.stream().flatMap(segment -> segment.frames().stream())
                .filter(frame -> frame.index() > last.getIndex()).toList();
        var required = max(last, mark.entry());
        if (!mark.exact() || !stranded.isEmpty()) {
            required = max(required, lastWritten(segments, last, new TermAndVote(current)));
        }
        long commitIndex = stranded.stream().mapToLong(Frame::commitIndex).reduce(mark.commitIndex(), Math::max);
        if (mark.entry().compareTo(last) > 0) {
            LOG.error("The Raft log is damaged: directory={} last_entry={} expected_entry={}", current, last,
                    mark.entry());
        }
        if (required.compareTo(last) > 0) {
            // The repair removes the evidence, so the next start depends on this record.
            watermark.advance(required.getTerm(), required.getIndex(), commitIndex);
            watermark.sync();
        }
        repair.apply(current.resolveSibling("damaged"));
        DurableFiles.syncDirectory(current);
        watermark.advance(last.getTerm(), last.getIndex(), commitIndex);
        boolean discarded = last.getIndex() < 0 && wasDiscarded(current, required);
        return new LogRecovery(watermark, new VoteFloor(last, required, commitIndex, peers, discarded),
                repair.lastClosedIndex(), mark.entry().compareTo(last) > 0 ? -1 : mark.commitIndex());
    }

    /// The files of an earlier repair end before the entry.
    private static boolean wasDiscarded(Path current, TermIndex entry) throws IOException {
        var backup = current.resolveSibling(DISCARDED);
        return Files.isDirectory(backup) && lastWritten(SegmentFile.scanAll(backup), SnapshotDirectory.latest(backup),
                new TermAndVote(current)).compareTo(entry) >= 0;
    }

    /// The last entry of which the files show a trace: the entry itself, a fragment, or the name of a closed segment.
    private static TermIndex lastWritten(List<SegmentFile> segments, TermIndex last, TermAndVote vote)
            throws IOException {
        var result = last;
        for (var segment : segments) {
            var frames = segment.frames();
            long intact = frames.isEmpty() ? segment.start() - 1 : frames.getLast().index();
            long index = segment.end().orElse(segment.hasTrailingData() ? intact + 1 : intact);
            if (index > last.getIndex()) {
                // All entries of a segment have the same term, which is at most the node's current term.
                long term = frames.isEmpty() ? Math.max(vote.term(), result.getTerm()) : frames.getLast().term();
                result = max(result, TermIndex.valueOf(term, index));
            }
        }
        return result;
    }

    private static TermIndex max(TermIndex a, TermIndex b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    /// Call when an entry is flushed, before any other node or client can rely on this node's copy.
    public void acknowledge(long term, long index) {
        advance(term, index, -1);
    }

    /// Call before an entry is applied. From then on, only the operator can accept its loss.
    public void commit(long term, long index) {
        advance(term, index, index);
    }

    private void advance(long term, long index, long commitIndex) {
        try {
            watermark.advance(term, index, commitIndex);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + watermark.file(), e);
        }
        floor.stored(term, index);
    }

    /// Call every [#SYNC_MILLIS].
    public void sync() throws IOException {
        watermark.sync();
    }

    /// Which entries are missing and what the operator can do, as text that follows the node name.
    public Optional<String> missingEntries() {
        return floor.describe().map(text -> text + ". To accept their loss, stop this node, remove " + watermark.file()
                + " and start it again");
    }

    /// The last index in a closed segment at the start.
    public long lastClosedIndex() {
        return lastClosedIndex;
    }

    /// The last index that was applied before the start; -1 if the log is damaged.
    long intactCommitIndex() {
        return intactCommitIndex;
    }

    /// The last entry that this node may have acknowledged, even if it has lost it.
    TermIndex acknowledged() {
        return watermark.entry();
    }

    VoteFloor floor() {
        return floor;
    }

    @Override
    public void close() throws IOException {
        watermark.close();
    }
}
