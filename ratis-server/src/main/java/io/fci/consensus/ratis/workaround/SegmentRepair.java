package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import io.fci.consensus.ratis.workaround.SegmentFile.Frame;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reduces the files of the log to the entries that Ratis can load: those that continue the snapshot without a gap.
///
/// It also removes the zero padding, which Ratis cannot read behind an entry above 256 KiB ("Resetting to invalid
/// mark"), and syncs the files, because Ratis counts whatever a killed process left in the page cache as flushed.
final class SegmentRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRepair.class);

    private final List<SegmentFile> segments;
    private final TermIndex snapshot;
    /// The entries to keep, by position in `segments`. No list is empty.
    private final TreeMap<Integer, List<Frame>> kept = new TreeMap<>();

    /// Plans the repair without changing any file.
    ///
    /// @param segments in log order; the first one starts no later than the entry that follows the snapshot
    SegmentRepair(List<SegmentFile> segments, TermIndex snapshot) {
        this.segments = segments;
        this.snapshot = snapshot;
        int base = (int) segments.stream().filter(each -> each.start() <= snapshot.getIndex() + 1).count() - 1;
        if (base >= 0) {
            keepFrom(base);
            keepBefore(base);
        }
    }

    private void keepFrom(int base) {
        var first = segments.get(base);
        var run = first.runFrom(first.start());
        if (run.isEmpty() || run.getLast().index() < snapshot.getIndex()) {
            // Damage to entries that the snapshot covers loses nothing.
            run = first.runFrom(snapshot.getIndex() + 1);
        }
        for (int i = base; !run.isEmpty(); i++) {
            kept.put(i, run);
            long next = run.getLast().index() + 1;
            boolean continues = i + 1 < segments.size() && segments.get(i + 1).start() == next;
            run = continues ? segments.get(i + 1).runFrom(next) : List.of();
        }
    }

    private void keepBefore(int base) {
        long next = kept.isEmpty() ? snapshot.getIndex() + 1 : kept.firstEntry().getValue().getFirst().index();
        for (int i = base - 1; i >= 0; i--) {
            var run = segments.get(i).runFrom(segments.get(i).start());
            if (run.isEmpty() || run.getLast().index() + 1 != next) {
                return;
            }
            kept.put(i, run);
            next = run.getFirst().index();
        }
    }

    /// Reads the entries that the repair would keep and that the snapshot does not cover, in order.
    void read(Consumer<LogEntryProto> reader) throws IOException {
        for (var run : kept.entrySet()) {
            var bytes = Files.readAllBytes(segments.get(run.getKey()).path());
            for (var frame : run.getValue()) {
                if (frame.index() > snapshot.getIndex()) {
                    reader.accept(LogEntryProto.parseDelimitedFrom(
                            new ByteArrayInputStream(bytes, frame.from(), frame.to() - frame.from())));
                }
            }
        }
    }

    /// The last entry after the repair.
    TermIndex last() {
        return kept.isEmpty() ? snapshot : kept.lastEntry().getValue().getLast().position();
    }

    /// The last index in front of the open segment after the repair.
    long lastClosedIndex() {
        return !kept.isEmpty() && staysOpen(kept.lastKey())
                ? kept.lastEntry().getValue().getFirst().index() - 1
                : last().getIndex();
    }

    /// Changes the files from the last to the first, so that a crash leaves a log that the next start can repair.
    ///
    /// @param backup receives the originals of the files that lose data; the previous backup is kept beside it
    void apply(Path backup) throws IOException {
        backUp(backup);
        for (int i = segments.size() - 1; i >= 0; i--) {
            var run = kept.get(i);
            if (run == null) {
                Files.delete(segments.get(i).path());
            } else {
                reduce(segments.get(i), run, staysOpen(i));
            }
        }
    }

    private boolean staysOpen(int position) {
        return position == kept.lastKey() && segments.get(position).end().isEmpty();
    }

    private void backUp(Path backup) throws IOException {
        var damaged = IntStream.range(0, segments.size()).filter(this::losesData).mapToObj(segments::get).toList();
        if (damaged.isEmpty()) {
            return;
        }
        renewBackup(backup);
        for (var segment : damaged) {
            DurableFiles.write(backup.resolve(segment.path().getFileName()), out -> Files.copy(segment.path(), out));
            LOG.warn("Removing unusable data from a log segment: segment={} backup={}", segment.path(), backup);
        }
        DurableFiles.syncDirectory(backup.getParent());
    }

    /// Creates the directory empty, and keeps the previous one beside it.
    static void renewBackup(Path backup) throws IOException {
        if (Files.exists(backup)) {
            var previous = backup.resolveSibling(backup.getFileName() + ".previous");
            FileUtils.deleteFully(previous);
            Files.move(backup, previous);
        }
        Files.createDirectory(backup);
    }

    private boolean losesData(int position) {
        var segment = segments.get(position);
        var run = kept.get(position);
        return run == null
                ? segment.dataEnd() > SegmentFile.HEADER.length()
                : run.getFirst().from() > SegmentFile.HEADER.length() || run.getLast().to() < segment.dataEnd();
    }

    private static void reduce(SegmentFile segment, List<Frame> run, boolean open) throws IOException {
        var source = segment.path();
        var target = source.resolveSibling(SegmentFile.name(run.getFirst().index(), run.getLast().index(), open));
        int from = run.getFirst().from();
        int to = run.getLast().to();
        if (segment.hasHeader() && from == SegmentFile.HEADER.length()) {
            try (var channel = FileChannel.open(source, StandardOpenOption.WRITE)) {
                channel.truncate(to).force(true);
            }
            DurableFiles.move(source, target);
            return;
        }
        var bytes = Files.readAllBytes(source);
        DurableFiles.write(target, out -> {
            out.write(SegmentFile.HEADER.getBytes(StandardCharsets.US_ASCII));
            out.write(bytes, from, to - from);
        });
        if (!target.equals(source)) {
            Files.delete(source);
        }
    }
}
