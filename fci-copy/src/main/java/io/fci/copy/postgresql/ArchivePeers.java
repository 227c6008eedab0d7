package io.fci.copy.postgresql;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyFailure;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the other copies know about the archive, and the segments that they keep for the primary. They are asked in the
/// background, so that a host that is down delays nothing.
final class ArchivePeers {
    private final Map<PgPrimaryAccess, BackgroundJob<String>> questions = new HashMap<>();
    private final Map<PgPrimaryAccess, WalRanges> kept = new HashMap<>();
    private final WalFiles wal;

    ArchivePeers(WalFiles wal) {
        this.wal = wal;
    }

    /// Merges the ledgers that have arrived since the last call, and asks for them again.
    void poll(List<PgPrimaryAccess> peers, ArchiveLedger ledger) {
        kept.keySet().retainAll(Set.copyOf(peers));
        for (var peer : peers) {
            var question = questions.get(peer);
            if (question != null && question.isDone()) {
                questions.remove(peer);
                try {
                    kept.put(peer, ledger.merge(question.result()).kept());
                } catch (IOException | CopyFailure away) {
                    kept.remove(peer);
                }
            }
            questions.computeIfAbsent(peer, _ -> new BackgroundJob<>(
                    () -> peer.run("select " + ArchiveLedger.READ, PgLayout.TOOL_TIMEOUT), () -> {}));
        }
    }

    /// The wanted segments that a running copy has.
    WalRanges kept() {
        var all = new WalRanges();
        kept.values().forEach(all::addAll);
        return all;
    }

    /// @return whether the spool has the segment now
    boolean fetch(WalFiles.Segment segment, ArchiveSpool spool) throws InterruptedException {
        for (var peer : List.copyOf(kept.keySet())) {
            try {
                if (kept.get(peer).contains(segment) && spool.receive(segment,
                        file -> peer.download(ArchiveRetention.SHARED + "/" + wal.name(segment), wal.segmentBytes(),
                                file))) {
                    return true;
                }
            } catch (IOException e) {
                System.err.println("fci-copy: cannot fetch " + wal.name(segment) + " for the archive: " + e);
                kept.remove(peer);
            }
        }
        return false;
    }

    void cancel() throws InterruptedException {
        for (var question : questions.values()) {
            question.cancel();
        }
    }
}
