package io.fci.copy.postgresql;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A standby's work for the archive: it keeps the segments that the primary has not archived, and lets the primary
/// fetch those that it lacks. It never archives, because only a primary can tell a duplicate from a failing command.
final class ArchiveRetention {
    /// Relative to the data directory, because other copies can read nothing outside it. Backups leave it out.
    static final String SHARED = "pg_wal/fci_wanted";
    private static final int MAX_SHARED = 16;

    private final PgLayout layout;
    private final WalFiles wal;
    private final ArchiveLedger ledger;
    private final ArchiveSpool spool;

    ArchiveRetention(PgLayout layout, WalFiles wal, ArchiveLedger ledger) {
        this.layout = layout;
        this.wal = wal;
        this.ledger = ledger;
        this.spool = new ArchiveSpool(layout, wal);
    }

    /// @param primary empty while it follows none
    void round(Optional<PgPrimaryAccess> primary) throws IOException, InterruptedException {
        spool.trim();
        var wanted = primary.isPresent() ? learnFrom(primary.get()) : new WalRanges();
        if (!ledger.isKnown()) {
            return;
        }
        var timelines = new PgTimelines(wal.directory());
        long newest = timelines.newest();
        var needed = wal.history(newest).without(ledger.archived);
        var candidates = spool.candidates(needed);
        // The server keeps the newest segments anyway.
        long safeFrom = candidates.stream().mapToLong(WalFiles.Segment::number).max().orElse(0)
                - PgArchive.safeSegments(layout, wal);
        spool.copy(candidates.stream().filter(segment -> segment.number() < safeFrom).toList());
        if (primary.filter(each -> each.primary().term() == newest).isPresent() && timelines.fork(newest).isPresent()) {
            spool.keepOnly(needed);
        }
        var kept = Stream.concat(spool.segments().stream(), candidates.stream()).filter(wanted::contains).distinct()
                .sorted().toList();
        share(kept.stream().limit(MAX_SHARED).toList());
        ledger.kept = WalRanges.of(kept);
        ledger.store(0);
    }

    private WalRanges learnFrom(PgPrimaryAccess primary) throws InterruptedException {
        try {
            return ledger.merge(primary.ask(ArchiveLedger.READ, PgLayout.TOOL_TIMEOUT)).wanted()
                    .without(ledger.archived);
        } catch (IOException e) {
            // The standby reports a primary that it cannot reach, and keeps more segments meanwhile.
            return new WalRanges();
        }
    }

    private void share(List<WalFiles.Segment> segments) throws IOException {
        if (segments.isEmpty()) {
            unshare(layout);
            return;
        }
        var directory = Files.createDirectories(layout.data().resolve(SHARED));
        var shared = wal.segmentsIn(directory);
        for (var old : shared.stream().filter(each -> !segments.contains(each)).toList()) {
            Files.delete(directory.resolve(wal.name(old)));
        }
        for (var segment : segments) {
            if (!shared.contains(segment) && (spool.has(segment) || (spool.hasRoom() && spool.copy(segment)))) {
                Files.createLink(directory.resolve(wal.name(segment)), spool.file(segment));
            }
        }
    }

    /// A rewind must not find the links, because it could write into the spool through them.
    static void unshare(PgLayout layout) throws IOException {
        PgData.deleteTree(layout.data().resolve(SHARED));
    }
}
