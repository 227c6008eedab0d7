package io.fci.consensus.ratis.workaround;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Suspends the vote of a node that lacks a committed entry which a peer saw it acknowledge. Thread-safe.
///
/// The peer knows only a lower bound of what this node has forgotten, so reaching that entry is not enough. The
/// suspension ends when the node has applied all that a leader had committed, including an entry of that leader's term.
final class VoteSuspension {
    private static final Logger LOG = LoggerFactory.getLogger(VoteSuspension.class);

    private final Supplier<TermIndex> stored;
    private final Supplier<TermIndex> applied;
    /// The entries that this node lacked, by the peer that reported each.
    private final Map<String, TermIndex> lacked = new HashMap<>();
    /// The term of the newest leader, and its commit index at its first request.
    private Optional<TermIndex> goal = Optional.empty();
    private volatile boolean suspended;

    /// @param stored the last entry that this node has, or knows that it has lost
    VoteSuspension(Supplier<TermIndex> stored, Supplier<TermIndex> applied) {
        this.stored = stored;
        this.applied = applied;
    }

    /// The peer knows that this node acknowledged the entry, and that it is committed.
    synchronized void reported(String peer, TermIndex entry) {
        var last = stored.get();
        if (entry.compareTo(last) > 0) {
            if (!suspended) {
                goal = Optional.empty();
                LOG.warn("This node lacks committed entries that it once acknowledged, as after the restore of a"
                        + " snapshot; it will not vote until it has caught up: last_entry={} acknowledged_entry={}"
                        + " reported_by={}", last, entry, peer);
            }
            lacked.put(peer, entry);
            suspended = true;
        } else if (entry.compareTo(lacked.getOrDefault(peer, entry)) < 0) {
            // The peer has repaired its own log since, so that nobody may have the earlier entry.
            withdraw(peer);
        }
    }

    synchronized void withdraw(String peer) {
        lacked.remove(peer);
        suspended = !lacked.isEmpty();
    }

    /// @return false for a leader that was deposed before the lacking entry, which this node has forgotten too
    boolean follows(long leaderTerm, long leaderCommit) {
        if (!isActive()) {
            return true;
        }
        synchronized (this) {
            if (lacked.values().stream().anyMatch(entry -> entry.getTerm() > leaderTerm)) {
                return false;
            }
            if (goal.filter(present -> present.getTerm() >= leaderTerm).isEmpty()) {
                goal = Optional.of(TermIndex.valueOf(leaderTerm, leaderCommit));
            }
            return true;
        }
    }

    boolean isActive() {
        return suspended && !endIfCaughtUp();
    }

    private synchronized boolean endIfCaughtUp() {
        var last = stored.get();
        if (suspended && goal.filter(present -> applied.get().compareTo(present) >= 0).isPresent()
                && lacked.values().stream().allMatch(entry -> entry.compareTo(last) <= 0)) {
            lacked.clear();
            suspended = false;
            LOG.info("The restored Raft log has caught up; this node votes again");
        }
        return !suspended;
    }
}
