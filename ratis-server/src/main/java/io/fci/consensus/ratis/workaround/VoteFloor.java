package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.support.RaftIds;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a node that lost the end of its log vote as if it still had it: a candidate, including this node, needs a log
/// that reaches the lost entry. Raft's guarantee that a leader has every committed entry then still holds.
///
/// An entry that a power loss tore on every node is in no log. So once all peers have reported their last entry, the
/// floor drops to the best log there is, unless that would discard an entry known to be committed. Thread-safe.
final class VoteFloor {
    private static final Logger LOG = LoggerFactory.getLogger(VoteFloor.class);

    private final long commitIndex;
    private final boolean discarded;
    private final Set<String> unreported;
    private TermIndex own;
    private TermIndex best;
    private TermIndex floor;
    private volatile boolean active;

    /// @param own the last entry of this node
    /// @param floor the last entry that this node may have acknowledged
    /// @param commitIndex known to be committed, or -1
    /// @param discarded the floor was read from segments that the node then moved aside. The watermark alone may lag
    VoteFloor(TermIndex own, TermIndex floor, long commitIndex, Set<String> peers, boolean discarded) {
        this.discarded = discarded;
        this.own = own;
        this.best = own;
        this.floor = floor;
        this.commitIndex = commitIndex;
        this.unreported = new TreeSet<>(peers);
        this.active = own.compareTo(floor) < 0;
        update();
    }

    /// Whether the node knows exactly which entries it lacks.
    boolean replacesLog() {
        return active && discarded;
    }

    synchronized boolean admits(TermIndex candidateLastEntry) {
        return !active || candidateLastEntry.compareTo(floor) >= 0;
    }

    /// The last entry with which this node votes.
    synchronized TermIndex orHigher(TermIndex lastEntry) {
        return active && floor.compareTo(lastEntry) > 0 ? floor : lastEntry;
    }

    synchronized void peerReported(String peer, TermIndex lastEntry) {
        unreported.remove(peer);
        // A node that has discarded its log knows only the names of the voters.
        unreported.remove(RaftIds.nodeOf(peer).value());
        if (lastEntry.getTerm() > 0 && lastEntry.compareTo(best) > 0) {
            best = lastEntry;
        }
        update();
    }

    /// This node has flushed its log up to this entry.
    void stored(long term, long index) {
        if (active) {
            raiseOwn(TermIndex.valueOf(term, index));
        }
    }

    private synchronized void raiseOwn(TermIndex entry) {
        if (entry.compareTo(own) > 0) {
            own = entry;
            update();
        }
    }

    /// What is missing, as text that follows the node name; empty if the log is complete.
    synchronized Optional<String> describe() {
        if (!active) {
            return Optional.empty();
        }
        var lost = "lost entries " + Math.min(own.getIndex() + 1, floor.getIndex()) + " to " + floor.getIndex()
                + " of its Raft log";
        if (unreported.isEmpty() && best.compareTo(floor) < 0) {
            return Optional.of(lost + ", which include committed entries that no other node has");
        }
        return Optional.of(lost + " and votes only for a node that has them"
                + (unreported.isEmpty() ? "" : "; start or reconnect " + String.join(", ", unreported)));
    }

    private void update() {
        if (!active) {
            return;
        }
        if (unreported.isEmpty() && best.compareTo(floor) < 0 && best.getIndex() >= commitIndex) {
            LOG.warn("No node has the lost Raft log entry; continuing from an earlier one: lost_entry={} last_entry={}",
                    floor, best);
            floor = best;
        }
        if (own.compareTo(floor) >= 0) {
            active = false;
            LOG.info("The Raft log has caught up; this node votes normally again");
        }
    }
}
