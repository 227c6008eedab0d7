package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.ToolRun;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.FormerData;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the end of a copy's WAL without its server.
final class PgWalEnd {
    private static final Pattern RECORD = Pattern.compile(
            "\\(rec/tot\\): *[0-9]+/ *([0-9]+), tx: *[0-9]+, lsn: ([0-9A-F]{1,8}/[0-9A-F]{1,8}),"
                    + "(.* desc: SWITCH)?");
    private static final int MAX_SEGMENTS = 4;

    private PgWalEnd() {}

    /// Where the last whole record ends; unknown if it cannot be read.
    static CopyPosition of(PgLayout layout) throws IOException, InterruptedException {
        var pages = new WalPages(Long.parseLong(layout.control().getOrDefault("WAL block size", "8192")),
                WalFiles.of(layout).segmentBytes());
        return inLastRecord(layout, record -> record.group(3) == null
                ? pages.endOfRecord(start(record), Long.parseLong(record.group(1)))
                : pages.endOfSwitch(start(record)));
    }

    private static long start(MatchResult record) {
        return PgTimelines.offset(record.group(2));
    }

    /// @param offset of the result, from the last whole record
    private static CopyPosition inLastRecord(PgLayout layout, ToLongFunction<MatchResult> offset)
            throws IOException, InterruptedException {
        if (!Files.isExecutable(layout.bin().resolve("pg_waldump"))) {
            return CopyPosition.UNKNOWN;
        }
        var wal = WalFiles.of(layout);
        var written = new ArrayList<WalFiles.Segment>();
        for (var segment : wal.segmentsIn(layout.wal()).reversed()) {
            if (written.size() < MAX_SEGMENTS && wal.isWritten(segment)) {
                written.add(segment);
            }
        }
        var checkpoint = layout.control().getOrDefault("Latest checkpoint location", "0/0");
        for (var first : written) {
            // Decoding a whole segment takes seconds, during which a migration has no primary.
            boolean hasCheckpoint = PgTimelines.offset(checkpoint) / wal.segmentBytes() == first.number();
            var last = written.stream().filter(each -> each.timeline() == first.timeline()).findFirst().orElseThrow();
            // It always fails at the end of the WAL.
            var dump = ToolRun.of(layout.command("pg_waldump",
                    Stream.concat(hasCheckpoint ? Stream.of("--start", checkpoint) : Stream.empty(),
                            Stream.of("--path", layout.wal().toString(), wal.name(first), wal.name(last))).toList()),
                    Map.of("LC_ALL", "C"), PgLayout.TOOL_TIMEOUT);
            var end = RECORD.matcher(dump.output()).results().mapToLong(
                    offset).max();
            if (end.isPresent()) {
                return new CopyPosition(first.timeline(), end.getAsLong());
            }
        }
        return CopyPosition.UNKNOWN;
    }

    /// Empty unless the data directory is marked as a copy of some group. No server may be running in it.
    ///
/// @param unmarked other data counts too
    static Optional<FormerData> formerData(PgLayout layout, boolean unmarked) throws IOException, InterruptedException {
        var data = layout.data();
        boolean marked = Files.exists(data.resolve(PgData.ID_FILE));
        if (marked && Files.exists(data.resolve("base")) && !Files.exists(data.resolve("global/pg_control"))
                && !PgData.isUnverified(data)) {
            // A damaged copy may still have the newest rows.
            return Optional.of(new FormerData("", CopyPosition.UNKNOWN, List.of()));
        }
        if (!(marked || unmarked) || !Files.exists(data.resolve("global/pg_control"))
                || PgData.isUnverified(data)) {
            return Optional.empty();
        }
        // The programs of another major version cannot read it.
        var end = DurableFile.read(data.resolve("PG_VERSION")).strip().equals(Integer.toString(layout.version()))
                // Nodes of all releases compare this position, so it stays one byte past the start of the record.
                ? inLastRecord(layout, record -> start(record) + 1)
                : CopyPosition.UNKNOWN;
        var forks = new PgTimelines(layout.wal()).ancestorsOf(end.term());
        return Optional.of(new FormerData(PgData.systemIdentifier(data), end,
                forks.subList(Math.max(0, forks.size() - FormerData.MAX_FORKS), forks.size()),
                unmarked && end.term() > 0 && Files.notExists(data.resolve("standby.signal"))));
    }
}
