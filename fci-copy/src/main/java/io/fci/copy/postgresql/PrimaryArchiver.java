package io.fci.copy.postgresql;

import io.fci.core.state.CopyFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A primary's work for the archive: it archives what its predecessors have left, and fetches from the other copies
/// what it lacks. It counts rounds instead of time, so that a suspension uses up nothing.
final class PrimaryArchiver {
    /// The former primary reports its last progress when it has restarted, which avoids most duplicates.
    private static final int FIRST_OFFER_ROUND = 3;
    private static final int GAP_ROUNDS = 15;
    private static final int STALLED_ROUNDS = 150;
    private static final int MIN_SHOWN_BACKLOG = 16;

    private final PgLayout layout;
    private final WalFiles wal;
    private final ArchiveLedger ledger;
    private final ArchiveSpool spool;
    private final ArchiveOffers offers;
    private final ArchivePeers peers;
    private final boolean standbysArchive;
    private int rounds;
    private int gapRounds;
    private int stalledRounds;
    private int stalledFetchRounds;
    /// The first segment that this primary has not archived.
    private long next;

    /// @param busy whether more could be archived at once
    record Findings(Set<CopyFacts.Fault> faults, String remark, boolean busy) {
        static final Findings NONE = new Findings(Set.of(), "", false);
    }

    /// @param standbysArchive whether the server's queue has files of earlier timelines by the user's choice
    PrimaryArchiver(PgLayout layout, PgServer server, WalFiles wal, ArchiveLedger ledger, boolean standbysArchive) {
        this.standbysArchive = standbysArchive;
        this.layout = layout;
        this.wal = wal;
        this.ledger = ledger;
        this.spool = new ArchiveSpool(layout, wal);
        this.offers = new ArchiveOffers(layout, server, wal, ledger);
        this.peers = new ArchivePeers(wal);
    }

    Findings round(long term, List<PgPrimaryAccess> otherCopies) throws IOException, InterruptedException {
        if (!ledger.isKnown()) {
            ledger.assumeCompleteBeforeOwnFiles(wal, term);
        } else if (ledger.led == term && !ledger.exists()) {
            // Deleting the file is how an operator accepts a gap.
            ledger.archived.addAll(gap());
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
                offers.wakeArchiver();
            }
        }
        var lastGap = gap();
        collect(term, otherCopies);
        restoreStatusFiles(term);
        var owed = owed(term);
        spool.keepOnly(owed);
        var available = available(owed, term);
        var own = WalRanges.of(available);
        own.add(WalFiles.HISTORIES, 0, term);
        var missing = owed.without(own);
        ledger.wanted = missing;
        // A gap is not reported while the archive turns out to have its segments, but then stays until it is closed.
        boolean shrinks = gapRounds < GAP_ROUNDS && !lastGap.without(missing).isEmpty();
        gapRounds = shrinks || gap().isEmpty() ? 0 : gapRounds + 1;
        var fetchable = missing.without(gap());
        stalledFetchRounds = fetchable.isEmpty() || !available.isEmpty() ? 0 : stalledFetchRounds + 1;
        ledger.store(term);
        boolean busy = rounds >= FIRST_OFFER_ROUND && offers.offer(available, next, backlog == 0);
        return findings(backlog + available.size() + fetchable.size(), busy);
    }

    /// Finds out what is archived already, and puts the rest into the spool.
    private void collect(long term, List<PgPrimaryAccess> otherCopies) throws IOException, InterruptedException {
        var owed = owed(term);
        if (owed.isEmpty()) {
            return;
        }
        spool.keepOnly(owed);
        spool.trim();
        spool.copyBeyondLimit(spool.replayed(owed));
        peers.poll(otherCopies, ledger);
        if (rounds % FIRST_OFFER_ROUND == 0) {
            learnFromArchive();
        }
        var wanted = ledger.wanted.without(ledger.archived);
        for (var segment : wanted.without(gap()).first(ArchiveOffers.MAX_OFFERS)) {
            if (!peers.fetch(segment, spool)) {
                return;
            }
        }
    }

    /// A power failure can lose them, and a primary writes none before archiving is enabled. The server queues such a
    /// segment at a checkpoint, which may precede the first round, and a duplicate could block it for good.
    private void restoreStatusFiles(long term) throws IOException, InterruptedException {
        var owed = owed(term);
        boolean withdrawn = false;
        for (var segment : wal.segmentsIn(wal.directory())) {
            if (segment.timeline() >= term || owed.contains(segment) && !spool.has(segment)) {
                continue;
            }
            if (!wal.isComplete(segment)) {
                Files.write(wal.done(segment), new byte[0]);
            } else if (!standbysArchive && !offers.queued().contains(segment)
                    && Files.exists(wal.ready(segment))) {
                WalFiles.withdraw(wal.ready(segment));
                withdrawn = true;
            }
        }
        if (withdrawn) {
            offers.wakeArchiver();
        }
    }

    /// The segments that no running copy has.
    private WalRanges gap() {
        return ledger.wanted.without(peers.kept());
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
        return Stream.of(histories, spool.segments().stream(), spool.replayed(owed).stream(), offers.queued().stream())
                .flatMap(each -> each).filter(owed::contains).distinct().sorted().toList();
    }

    /// A primary that never returns takes its last progress with it.
    private void learnFromArchive() throws IOException, InterruptedException {
        for (var segment : gap().without(ledger.archived).first(ArchiveOffers.MAX_OFFERS)) {
            if (!new ArchiveCommand(layout).has(wal.name(segment))) {
                return;
            }
            ledger.archived.add(segment);
        }
    }

    private Findings findings(long backlog, boolean busy) throws IOException {
        var faults = EnumSet.noneOf(CopyFacts.Fault.class);
        var remarks = new ArrayList<String>();
        if (Math.max(stalledRounds, stalledFetchRounds) >= STALLED_ROUNDS || offers.isFailing()) {
            faults.add(CopyFacts.Fault.ARCHIVE_FAILS);
        }
        if (gapRounds >= GAP_ROUNDS) {
            faults.add(CopyFacts.Fault.ARCHIVE_GAP);
            remarks.add("the first missing segment is " + wal.name(gap().first(1).getFirst()));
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

    /// Call this after the last round.
    void cancel() throws InterruptedException {
        peers.cancel();
    }
}
