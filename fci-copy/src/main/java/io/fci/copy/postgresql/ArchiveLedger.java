package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;

/// What a copy knows to be in the WAL archive. Knowledge only grows, so the copies can merge theirs in any order. The
/// file is in the data directory, where the other copies can read it, and from where a clone inherits it.
final class ArchiveLedger {
    static final String FILE = "fci.archive";
    /// An expression for the file's text.
    static final String READ = "coalesce(encode(pg_read_binary_file('" + FILE + "', 0, 200000, true), 'escape'), '')";

    /// Begins the line with the newest timeline that the copy has had under FCI.
    private static final String TIMELINE = "timeline ";

    final WalRanges archived = new WalRanges();
    /// What a primary needs for the archive, and does not have.
    WalRanges wanted = new WalRanges();
    /// What a standby has of that.
    WalRanges kept = new WalRanges();
    /// The timeline on which this copy has been the primary since its last start, or 0.
    long led;
    private final Path file;
    private final PgTimelines timelines;
    private final String header;
    private final String leader;

    /// The parts of another copy's ledger that are true only of that copy.
    record Peer(WalRanges wanted, WalRanges kept) {}

    /// @param group the file of another group counts only through [#inherit]
    ArchiveLedger(Path data, String group, String node) {
        this.file = data.resolve(FILE);
        this.timelines = new PgTimelines(data.resolve(PgVolume.WAL));
        this.header = "group " + group + "\n";
        this.leader = "led " + node + " ";
    }

    boolean isKnown() {
        return !archived.isEmpty();
    }

    boolean exists() {
        return !Files.notExists(file);
    }

    void load() throws IOException {
        var text = DurableFile.read(file);
        merge(text);
        led = text.startsWith(header) ? number(text, leader) : 0;
    }

    /// Of the line that begins like this, or 0.
    private static long number(String text, String beginning) {
        return text.lines().filter(line -> line.matches(Pattern.quote(beginning) + "[0-9]{1,18}"))
                .mapToLong(line -> Long.parseLong(line.substring(beginning.length()))).findFirst().orElse(0);
    }

    /// What the file lists as archived, whichever group has written it.
    static WalRanges archivedIn(Path data) throws IOException {
        return new WalRanges().addLines("archived", DurableFile.read(data.resolve(FILE)));
    }

    /// Takes over the file of a former group, so that its unarchived WAL is still archived. Does nothing without one.
    ///
    /// @param spooled the segments that the former group has kept for the archive
    void inherit(WalFiles wal, List<WalFiles.Segment> spooled) throws IOException {
        var text = DurableFile.read(file);
        var former = archivedIn(file.getParent());
        if (former.isEmpty()) {
            return;
        }
        if (Files.exists(file.resolveSibling("standby.signal"))) {
            archived.addAll(former);
            led = number(text, leader);
            return;
        }
        // A primary has run outside FCI, or this is a restored backup. Its queue is true from the group's last timeline
        // on, but it has never archived what earlier primaries had left.
        long last = Math.max(number(text, TIMELINE), number(text, leader));
        var owed = WalRanges.of(spooled);
        owed.add(WalFiles.HISTORIES, 2, last);
        wal.history(last).ranges().stream().filter(range -> range.timeline() < last)
                .forEach(range -> owed.add(range.timeline(), range.from(), range.to()));
        archived.addAll(former);
        archived.addAll(assumedComplete(wal, timelines.newest()).without(owed));
    }

    Peer merge(String text) {
        var lines = text.startsWith(header) ? text : "";
        archived.addLines("archived", lines);
        return new Peer(new WalRanges().addLines("wanted", lines), new WalRanges().addLines("kept", lines));
    }

    /// @param timeline that this copy leads, or 0
    void store(long timeline) throws IOException {
        var text = header + TIMELINE + timelines.newest() + "\n" + archived.lines("archived")
                + (timeline == 0 ? kept.lines("kept") : wanted.lines("wanted") + leader + timeline + "\n");
        if (isKnown() && !DurableFile.read(file).equals(text)) {
            DurableFile.write(file, text);
        }
        led = timeline;
    }

    /// Removes the last line if it names a primary. With that line, a start takes a missing segment for an archived
    /// one, so it has to go before anything else removes segments, also on a full volume.
    static void endTerm(Path data) throws IOException {
        var file = data.resolve(FILE);
        int end = DurableFile.read(file).lastIndexOf("\nled ");
        if (end >= 0) {
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(end + 1L).force(true);
            }
        }
    }

    /// Without earlier knowledge, the archive is taken to have all that precedes the server's own queue.
    void assumeComplete(WalFiles wal, long timeline) throws IOException {
        archived.addAll(assumedComplete(wal, timeline));
    }

    private static WalRanges assumedComplete(WalFiles wal, long timeline) throws IOException {
        var archived = new WalRanges();
        var history = wal.history(timeline);
        var segments = wal.segmentsIn(wal.directory()).stream().filter(history::contains).toList();
        long queued = segments.stream().filter(segment -> Files.exists(wal.ready(segment)))
                .mapToLong(WalFiles.Segment::number).min()
                .orElseGet(
                        () -> segments.stream().filter(wal::isComplete).mapToLong(segment -> segment.number() + 1).max()
                                .orElse(segments.stream().mapToLong(WalFiles.Segment::number).min().orElse(0)));
        history.ranges().forEach(range -> archived.add(range.timeline(), range.from(), Math.min(range.to(), queued)));
        boolean historyQueued = Files.exists(wal.ready(new WalFiles.Segment(WalFiles.HISTORIES, timeline)));
        archived.add(WalFiles.HISTORIES, 0, historyQueued ? timeline : timeline + 1);
        return archived;
    }

    /// For a new primary whose predecessor kept no ledger. It offers all that it has, because any of it may be missing.
    void assumeCompleteBeforeOwnFiles(WalFiles wal, long timeline) throws IOException {
        var history = wal.history(timeline);
        long oldest = wal.segmentsIn(wal.directory()).stream().filter(history::contains)
                .mapToLong(WalFiles.Segment::number).min().orElse(0);
        history.ranges().forEach(range -> archived.add(range.timeline(), range.from(), Math.min(range.to(), oldest)));
        archived.add(WalFiles.HISTORIES, 0,
                new PgTimelines(wal.directory()).fork(timeline).map(CopyPosition::term).orElse(timeline) + 1);
    }

    /// Adds what the server has archived as the primary of the timeline. It removes no segment before that.
    ///
    /// @return the number of the first segment that it has not archived
    long addProgress(WalFiles wal, long timeline) throws IOException {
        long from = wal.history(timeline).ranges().getLast().from();
        var own = wal.segmentsIn(wal.directory()).stream().filter(segment -> segment.timeline() == timeline).toList();
        // After a switch, the next segment has no file until the server writes to it.
        long next = own.stream().filter(segment -> !archived.contains(segment) && !Files.exists(wal.done(segment)))
                .mapToLong(WalFiles.Segment::number).findFirst()
                .orElse(own.isEmpty() ? from : own.getLast().number() + 1);
        archived.add(timeline, from, next);
        var history = new WalFiles.Segment(WalFiles.HISTORIES, timeline);
        if (Files.exists(wal.done(history))) {
            archived.add(history);
        }
        return next;
    }
}
