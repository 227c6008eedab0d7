package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The work for the archive during one run of the server. One thread does it, so nothing else waits for the archive.
///
/// A standby keeps the segments that the primary has not archived. A new primary archives what its predecessors have
/// left, and asks the other copies for what it lacks.
final class ArchiveRounds {
    /// Rounds are counted instead of time, so that a suspension uses up nothing.
    static final long ROUND_MILLIS = 2_000;
    /// The former primary reports its last progress when it has restarted, which avoids most duplicates.
    private static final int FIRST_OFFER_ROUND = 3;
    private static final int GAP_ROUNDS = 15;
    private static final int STALLED_ROUNDS = 150;
    private static final int MAX_OFFERS = 8;
    private static final int MAX_FAILURES = 3;
    /// A file that is refused this often, while the archive takes newer ones in between, is a duplicate.
    private static final int MAX_REFUSALS = 3;
    private static final int MIN_SHOWN_BACKLOG = 16;

    private final PgLayout layout;
    private final PgServer server;
    private final WalFiles wal;
    private final ArchiveLedger ledger;
    private final ArchiveSpool spool;
    private final Map<WalFiles.Segment, Refusal> refusals = new HashMap<>();
    /// The round in which each file last failed, so that none holds up the others.
    private final Map<WalFiles.Segment, Integer> failedIn = new HashMap<>();
    /// The round in which an `archive_library` was given each file through the server's queue.
    private final Map<WalFiles.Segment, Integer> queued = new HashMap<>();
    private int rounds;
    private int failedRounds;
    private int gapRounds;
    private int stalledRounds;
    /// The first segment that this primary has not archived.
    private long next;

    /// @param next of the server's archiver at the last refusal
    private record Refusal(int count, long next) {}

    /// @param busy whether more could be archived at once
    record Findings(Set<CopyFacts.Fault> faults, String remark, boolean busy) {
        static final Findings NONE = new Findings(Set.of(), "", false);
    }

    ArchiveRounds(PgLayout layout, PgServer server, WalFiles wal, ArchiveLedger ledger) {
        this.layout = layout;
        this.server = server;
        this.wal = wal;
        this.ledger = ledger;
        this.spool = new ArchiveSpool(layout, wal);
    }

    /// @param peers the other copies
    Findings asPrimary(long term, List<PgPrimaryAccess> peers) throws IOException, InterruptedException {
        if (!ledger.isKnown()) {
            ledger.assumeCompleteBeforeOwnFiles(wal, term);
        } else if (ledger.led == term && !ledger.exists()) {
            // Deleting the file is how an operator accepts a gap.
            ledger.archived.addAll(ledger.wanted);
        }
        long before = next;
        next = ledger.addProgress(wal, term);
        long backlog = spool.candidates(wal.history(term).without(ledger.archived)).stream()
                .filter(segment -> segment.timeline() == term).count();
        stalledRounds = backlog == 0 || next != before ? 0 : stalledRounds + 1;
        if (++rounds % FIRST_OFFER_ROUND == 0) {
            // No restore reads these. A failed promotion may have archived one of the same name, which would block the
            // queue.
            for (var ready : wal.queue(".partial")) {
                WalFiles.withdraw(ready);
                wakeArchiver();
            }
        }
        var owed = owed(term);
        spool.copy(spool.replayed(owed));
        if (!owed.isEmpty() && rounds % FIRST_OFFER_ROUND == 0) {
            for (var peer : peers) {
                learnFrom(peer);
            }
            learnFromArchive();
            owed = owed(term);
        }
        spool.keepOnly(owed);
        var available = available(owed, term);
        var own = new WalRanges();
        available.forEach(own::add);
        own.add(WalFiles.HISTORIES, 0, term);
        var missing = owed.without(own);
        // Another copy may be filling it.
        gapRounds = missing.isEmpty() || !ledger.wanted.without(missing).isEmpty() ? 0 : gapRounds + 1;
        ledger.wanted = missing;
        ledger.store(term);
        boolean busy = rounds >= FIRST_OFFER_ROUND && offer(available, backlog == 0);
        return findings(backlog + available.size(), busy);
    }

    /// What earlier primaries have left. A restore finds the newest timeline by trying each number in turn, so it needs
    /// a history file for every one.
    private WalRanges owed(long term) throws IOException {
        var own = new WalRanges();
        own.add(term, 0, Long.MAX_VALUE);
        var all = wal.history(term).without(own);
        all.add(WalFiles.HISTORIES, 2, term);
        return all.without(ledger.archived);
    }

    /// A placeholder must not be the last history file in the archive, or a restore would try to reach its timeline.
    private List<WalFiles.Segment> available(WalRanges owed, long term) throws IOException {
        var histories = LongStream.range(2, term).mapToObj(number -> new WalFiles.Segment(WalFiles.HISTORIES, number))
                .filter(_ -> ledger.archived.contains(new WalFiles.Segment(WalFiles.HISTORIES, term)));
        return Stream.of(histories, spool.segments().stream(), spool.replayed(owed).stream(), queued.keySet().stream())
                .flatMap(each -> each).filter(owed::contains).distinct().sorted().toList();
    }

    private void learnFrom(PgPrimaryAccess peer) throws InterruptedException {
        try {
            ledger.merge(peer.run("select " + ArchiveLedger.READ, PgLayout.TOOL_TIMEOUT));
        } catch (IOException e) {
            // A copy that is away is asked again later.
        }
    }

    /// A primary that never returns takes its last progress with it.
    private void learnFromArchive() throws IOException, InterruptedException {
        var missing = ledger.wanted.without(ledger.archived).ranges().stream()
                .flatMap(range -> LongStream.range(range.from(), Math.min(range.to(), range.from() + MAX_OFFERS))
                        .mapToObj(number -> new WalFiles.Segment(range.timeline(), number)))
                .limit(MAX_OFFERS).toList();
        for (var segment : missing) {
            if (!new ArchiveCommand(layout).has(wal.name(segment))) {
                return;
            }
            ledger.archived.add(segment);
        }
    }

    private Findings findings(long backlog, boolean busy) throws IOException {
        var faults = EnumSet.noneOf(CopyFacts.Fault.class);
        var remarks = new ArrayList<String>();
        if (stalledRounds >= STALLED_ROUNDS || failedRounds >= GAP_ROUNDS) {
            faults.add(CopyFacts.Fault.ARCHIVE_FAILS);
        }
        if (gapRounds >= GAP_ROUNDS) {
            var first = ledger.wanted.ranges().getFirst();
            faults.add(CopyFacts.Fault.ARCHIVE_GAP);
            remarks.add(
                    "the first missing segment is " + wal.name(new WalFiles.Segment(first.timeline(), first.from())));
        }
        if (!PgData.list(spool.unverified()).isEmpty()) {
            remarks.add("the archive has refused the files in " + spool.unverified() + ", probably as duplicates");
        }
        if (backlog >= MIN_SHOWN_BACKLOG) {
            // Each change is written to the cluster's log.
            remarks.add("at least " + Long.highestOneBit(backlog) + " WAL segments await archiving");
        }
        return new Findings(faults, String.join("; ", remarks), busy);
    }

    /// @param primary empty while it follows none
    Findings asStandby(Optional<PgPrimaryAccess> primary) throws IOException, InterruptedException {
        var wanted = new WalRanges();
        try {
            if (primary.isPresent()) {
                wanted = ledger.merge(primary.get().ask(ArchiveLedger.READ, PgLayout.TOOL_TIMEOUT));
            }
        } catch (IOException e) {
            // The standby reports a primary that it cannot reach, and keeps more segments meanwhile.
            wanted = new WalRanges();
        }
        if (!ledger.isKnown()) {
            return Findings.NONE;
        }
        var timelines = new PgTimelines(wal.directory());
        long newest = timelines.newest();
        var needed = wal.history(newest).without(ledger.archived);
        var candidates = spool.candidates(needed);
        // The server keeps the newest segments anyway.
        long safeFrom = candidates.stream().mapToLong(WalFiles.Segment::number).max().orElse(0)
                - PgArchive.keptSegments(layout, wal) / 2;
        spool.copy(candidates.stream().filter(segment -> segment.number() < safeFrom).toList());
        if (primary.filter(each -> each.primary().term() == newest).isPresent() && timelines.fork(newest).isPresent()) {
            spool.keepOnly(needed);
        }
        ledger.store(0);
        var asked = wanted.without(ledger.archived);
        var available = Stream.concat(spool.segments().stream(), candidates.stream()).filter(asked::contains).distinct()
                .sorted().toList();
        return new Findings(Set.of(), "", !available.isEmpty() && layout.setting("archive_library").isEmpty()
                && offer(available, false));
    }

    /// @param mayProbe whether a new segment would show that the archive works
    /// @return whether more could be archived at once
    private boolean offer(List<WalFiles.Segment> files, boolean mayProbe) throws IOException, InterruptedException {
        if (files.isEmpty()) {
            failedRounds = 0;
            return false;
        }
        if (!layout.setting("archive_library").isEmpty()) {
            boolean adds = !queued.keySet().containsAll(files);
            enqueue(files);
            if (adds) {
                wakeArchiver();
            }
            return false;
        }
        var command = new ArchiveCommand(layout);
        int failures = 0;
        failedIn.keySet().retainAll(Set.copyOf(files));
        for (var file : files.stream().sorted(Comparator.comparing(each -> failedIn.getOrDefault(each, 0)))
                .limit(MAX_OFFERS).toList()) {
            if (isArchived(file, offer(command, file))) {
                ledger.archived.add(file);
                ledger.store(ledger.led);
                refusals.remove(file);
            } else {
                failedIn.put(file, failedRounds + 1);
                if (++failures == MAX_FAILURES) {
                    break;
                }
            }
        }
        failedRounds = failures == 0 ? 0 : failedRounds + 1;
        if (mayProbe && !refusals.isEmpty()) {
            switchSegment();
        }
        refusals.keySet().retainAll(Set.copyOf(files));
        return failures == 0 && files.size() > MAX_OFFERS;
    }

    /// An archiver that is idle, or has given up, looks at its queue once a minute, and when a segment is complete.
    private void wakeArchiver() throws IOException, InterruptedException {
        try (var session = server.connect(PgServer.TIMEOUT)) {
            // An empty segment cannot be switched. This commit writes a record, and waits for no standby.
            session.query("select txid_current()");
        }
        switchSegment();
    }

    private void switchSegment() throws IOException, InterruptedException {
        try (var session = server.connect(PgServer.TIMEOUT)) {
            session.query("select pg_switch_wal()");
        }
    }

    private ArchiveCommand.Result offer(ArchiveCommand command, WalFiles.Segment file)
            throws IOException, InterruptedException {
        if (file.timeline() == WalFiles.HISTORIES) {
            var text = DurableFile.read(wal.file(file));
            return command.offerHistory(wal.name(file), text.isEmpty() ? "# FCI skipped this timeline.\n" : text);
        }
        return spool.copy(file) ? command.offer(wal.name(file), spool.file(file)) : ArchiveCommand.Result.MISSING;
    }

    private boolean isArchived(WalFiles.Segment file, ArchiveCommand.Result result) throws IOException {
        if (result != ArchiveCommand.Result.REFUSED) {
            return result == ArchiveCommand.Result.ARCHIVED;
        }
        var refusal = refusals.merge(file, new Refusal(0, next),
                (last, _) -> new Refusal(last.count() + (next > last.next() ? 1 : 0), next));
        if (refusal.count() == MAX_REFUSALS) {
            System.err.println("fci-copy: the archive takes new files but refuses " + wal.name(file)
                    + ", so it probably has that; set restore_command to let FCI check");
            if (file.timeline() != WalFiles.HISTORIES) {
                spool.keepUnverified(file);
            }
        }
        return refusal.count() >= MAX_REFUSALS;
    }

    /// Only the server can call a library. PostgreSQL's manual asks those to accept identical duplicates.
    private void enqueue(List<WalFiles.Segment> files) throws IOException {
        for (var file : files) {
            if (queued.putIfAbsent(file, rounds) == null) {
                Files.deleteIfExists(wal.done(file));
                if (Files.notExists(wal.file(file)) && Files.exists(spool.file(file))) {
                    Files.move(spool.file(file), wal.file(file), StandardCopyOption.ATOMIC_MOVE);
                }
                Files.write(wal.ready(file), new byte[0]);
            } else if (Files.notExists(wal.ready(file))) {
                ledger.archived.add(file);
                queued.remove(file);
            } else if (file.timeline() == WalFiles.HISTORIES && rounds - queued.get(file) >= 3 * GAP_ROUNDS) {
                // The archive probably has the real file of a failed promotion, and this one blocks the queue.
                WalFiles.withdraw(wal.ready(file));
            }
        }
    }
}
