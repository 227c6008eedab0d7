package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Hands files of earlier timelines to the user's archive, and records in the ledger those that it has taken.
final class ArchiveOffers {
    static final int MAX_OFFERS = 8;
    private static final int MAX_FAILURES = 3;
    /// A file that is refused this often, while the archive takes newer ones in between, is a duplicate.
    private static final int MAX_REFUSALS = 3;
    private static final int FAILING_ROUNDS = 15;

    private final PgLayout layout;
    private final PgServer server;
    private final WalFiles wal;
    private final ArchiveLedger ledger;
    private final ArchiveSpool spool;
    private final Map<WalFiles.Segment, Refusal> refusals = new HashMap<>();
    /// The round in which each file was last offered, so that none holds up the others.
    private final Map<WalFiles.Segment, Integer> offeredIn = new HashMap<>();
    /// The round in which an `archive_library` was given each file through the server's queue.
    private final Map<WalFiles.Segment, Integer> queued = new HashMap<>();
    private int rounds;
    private int failedRounds;

    /// @param next of the server's archiver at the last refusal
    private record Refusal(int count, long next) {}

    ArchiveOffers(PgLayout layout, PgServer server, WalFiles wal, ArchiveLedger ledger) {
        this.layout = layout;
        this.server = server;
        this.wal = wal;
        this.ledger = ledger;
        this.spool = new ArchiveSpool(layout, wal);
    }

    boolean isFailing() {
        return failedRounds >= FAILING_ROUNDS;
    }

    /// The files that are in the server's queue.
    Set<WalFiles.Segment> queued() {
        return queued.keySet();
    }

    /// @param next the first segment that the server's own archiver has not archived
    /// @param mayProbe whether a new segment would show that the archive works
    /// @return whether more could be archived at once
    boolean offer(List<WalFiles.Segment> files, long next, boolean mayProbe) throws IOException, InterruptedException {
        rounds++;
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
        offeredIn.keySet().retainAll(Set.copyOf(files));
        refusals.keySet().retainAll(Set.copyOf(files));
        for (var file : files.stream().sorted(Comparator.comparing(each -> offeredIn.getOrDefault(each, 0)))
                .limit(MAX_OFFERS).toList()) {
            offeredIn.put(file, rounds);
            if (isArchived(file, offer(command, file), next)) {
                ledger.archived.add(file);
                ledger.store(ledger.led);
                refusals.remove(file);
            } else if (++failures >= MAX_FAILURES && !refusals.containsKey(file)) {
                // Possible duplicates go on, because a probe costs a segment and has to serve them all.
                break;
            }
        }
        failedRounds = failures == 0 ? 0 : failedRounds + 1;
        if (mayProbe && !refusals.isEmpty()) {
            wakeArchiver();
        }
        return failures == 0 && files.size() > MAX_OFFERS;
    }

    /// An archiver that is idle, or has given up, looks at its queue once a minute, and when a segment is complete.
    void wakeArchiver() throws IOException, InterruptedException {
        try (var session = server.connect(PgServer.TIMEOUT)) {
            // An empty segment cannot be switched. This commit writes a record, and waits for no standby.
            session.query("select txid_current()");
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

    private boolean isArchived(WalFiles.Segment file, ArchiveCommand.Result result, long next) throws IOException {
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
            } else if (file.timeline() == WalFiles.HISTORIES && rounds - queued.get(file) >= 3 * FAILING_ROUNDS) {
                // The archive probably has the real file of a failed promotion, and this one blocks the queue.
                WalFiles.withdraw(wal.ready(file));
            }
        }
    }
}
