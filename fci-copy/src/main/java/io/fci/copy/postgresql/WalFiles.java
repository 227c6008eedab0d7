package io.fci.copy.postgresql;

import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The names of a database's WAL segments, and their status files.
record WalFiles(Path directory, long segmentBytes) {
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
    /// A page header begins with two short fields, the timeline and the page's address.
    private static final int ADDRESS_OFFSET = 8;
    /// Stands for the history files, whose numbers are timelines.
    static final long HISTORIES = 0;

    /// A segment or a history file.
    record Segment(long timeline, long number) implements Comparable<Segment> {
        @Override
        public int compareTo(Segment other) {
            return timeline != other.timeline
                    ? Long.compare(timeline, other.timeline)
                    : Long.compare(number, other.number);
        }
    }

    static WalFiles of(PgLayout layout) throws IOException, InterruptedException {
        var bytes = layout.control().getOrDefault("Bytes per WAL segment", "");
        if (!bytes.matches("[1-9][0-9]{0,9}")) {
            throw new IOException("the control file in " + layout.data() + " has no valid segment size");
        }
        return new WalFiles(layout.wal(), Long.parseLong(bytes));
    }

    private long segmentsPerId() {
        return (1L << 32) / segmentBytes;
    }

    String name(Segment segment) {
        return segment.timeline() == HISTORIES
                ? PgTimelines.fileName(segment.number())
                : "%08X%08X%08X".formatted(segment.timeline(), segment.number() / segmentsPerId(),
                        segment.number() % segmentsPerId());
    }

    Optional<Segment> parse(String name) {
        return Optional.of(name).filter(SEGMENT.asMatchPredicate()).map(_ -> new Segment(Long.parseLong(name, 0, 8, 16),
                Long.parseLong(name, 8, 16, 16) * segmentsPerId() + Long.parseLong(name, 16, 24, 16)));
    }

    /// In order.
    List<Segment> segmentsIn(Path place) throws IOException {
        return PgData.list(place).stream().flatMap(file -> parse(file.getFileName().toString()).stream()).sorted()
                .toList();
    }

    Path file(Segment segment) {
        return directory.resolve(name(segment));
    }

    /// The server is to archive the file.
    Path ready(Segment segment) {
        return directory.resolve("archive_status/" + name(segment) + ".ready");
    }

    /// A primary has archived the file, or a standby has received it.
    Path done(Segment segment) {
        return directory.resolve("archive_status/" + name(segment) + ".done");
    }

    boolean isComplete(Segment segment) {
        var done = done(segment).toFile();
        return Files.exists(ready(segment)) || (done.exists() && done.length() == 0);
    }

    /// Keeps a promotion from renaming the last segment to `.partial`, which no restore reads. Before that rename, the
    /// server would wait for its WAL summarizer, which sleeps for up to 30 s and runs only in a hot standby. Turning
    /// the summarizer off instead would leave it without the segment, and it would then retain all later WAL.
    ///
    /// The server checks only that a status file exists. The content tells FCI that the segment is not complete.
    void preventPartialSegment() throws IOException {
        long endedTimeline = 0;
        for (var segment : segmentsIn(directory)) {
            if (segment.timeline() == endedTimeline || isComplete(segment)) {
                continue;
            }
            if (isWritten(segment)) {
                Files.writeString(done(segment), "unfinished\n");
            } else {
                // The rest are recycled files, of which there may be thousands.
                endedTimeline = segment.timeline();
            }
        }
    }

    /// A recycled file has a new name and old pages.
    boolean isWritten(Segment segment) throws IOException {
        try (var file = Files.newInputStream(file(segment))) {
            var header = ByteBuffer.wrap(file.readNBytes(ADDRESS_OFFSET + Long.BYTES)).order(ByteOrder.nativeOrder());
            return header.limit() == ADDRESS_OFFSET + Long.BYTES
                    && header.getLong(ADDRESS_OFFSET) == segment.number() * segmentBytes;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /// The status files of the server's queue whose names end like this, before `.ready`.
    List<Path> queue(String ending) throws IOException {
        return PgData.list(directory.resolve("archive_status")).stream()
                .filter(file -> file.toString().endsWith(ending + ".ready")).toList();
    }

    /// Takes a file out of the server's queue.
    static void withdraw(Path ready) throws IOException {
        try {
            Files.move(ready, Path.of(ready.toString().replaceFirst("ready$", "done")), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            // The server has just archived it.
        }
    }

    /// The segments that a restore to the end of this timeline reads. The segment of a fork belongs to the later
    /// timeline.
    WalRanges history(long timeline) throws IOException {
        var ranges = new WalRanges();
        long from = 0;
        for (var end : new PgTimelines(directory).ancestorsOf(timeline)) {
            ranges.add(end.term(), from, end.offset() / segmentBytes);
            from = end.offset() / segmentBytes;
        }
        ranges.add(timeline, from, Long.MAX_VALUE);
        return ranges;
    }

    /// The file in which a server with this history has the whole segment.
    Segment segment(long number, List<CopyPosition> forks, long timeline) {
        return new Segment(forks.stream().filter(fork -> number < fork.offset() / segmentBytes).map(CopyPosition::term)
                .findFirst().orElse(timeline), number);
    }
}
