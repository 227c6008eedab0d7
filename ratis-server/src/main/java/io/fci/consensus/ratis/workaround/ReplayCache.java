package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.workaround.RatisInternals.Field;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets Ratis evict the segments that it has replayed. After a start it evicts nothing behind the snapshot until it
/// closes its next segment, so the replay of a long log, which earlier releases could write, exhausts the heap.
public final class ReplayCache {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayCache.class);

    private ReplayCache() {}

    /// Uses reflection, because Ratis has neither a setting nor a method for this.
    ///
    /// @param lastClosedIndex entries up to this index are in closed segments on disk
    public static void allowEviction(RaftLog log, long lastClosedIndex) {
        var limit = (RaftLogIndex) Field.EVICTION_LIMIT.of(Field.WORKER.of(log));
        limit.updateToMax(lastClosedIndex, change -> LOG.debug("Cache eviction limit updated: change={}", change));
    }
}
