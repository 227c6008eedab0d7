package io.fci.consensus.ratis.workaround;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.RaftServer;

/// Bounds the bytes that a follower has appended and not yet applied. Ratis keeps all such entries on the heap, and a
/// follower that catches up receives them faster than it applies them. Thread-safe.
final class ApplyBacklog {
    private static final long MAX_BYTES = 16 << 20;
    private static final long POLL_MILLIS = 2;
    private static final int MAX_POLLS = 500;

    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private long bytes;

    private record Batch(long lastIndex, int bytes) {}

    synchronized void add(long lastIndex, int size) {
        batches.add(new Batch(lastIndex, size));
        bytes += size;
    }

    /// Blocks the leader's stream for about a second at most. After the exception the leader sends the entries again.
    void awaitRoom(RaftServer.Division division) throws IOException {
        for (int poll = 0; isFull(division); poll++) {
            if (poll == MAX_POLLS) {
                throw new IOException("this node must apply its log before it accepts more entries");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }

    private synchronized boolean isFull(RaftServer.Division division) {
        long applied = division.getInfo().getLastAppliedIndex();
        while (!batches.isEmpty() && batches.getFirst().lastIndex() <= applied) {
            bytes -= batches.removeFirst().bytes();
        }
        // Uncommitted entries may need further entries to commit, so waiting for them could deadlock.
        return bytes > MAX_BYTES && applied < division.getRaftLog().getLastCommittedIndex();
    }
}
