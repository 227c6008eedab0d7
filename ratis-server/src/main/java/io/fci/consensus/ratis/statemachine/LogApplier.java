package io.fci.consensus.ratis.statemachine;

import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.NewerRelease;
import io.fci.consensus.codec.OutcomeCodec;
import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.core.command.Applied;
import io.fci.core.state.State;
import io.fci.time.Clock;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Applies committed entries to this node's state, whether they come from Ratis or from another node's log stream.
///
/// While a node is promoted or demoted, both deliver the same entries. Each delivers them in order and without gaps, so
/// it is enough to skip what the other has delivered first. The state therefore never goes back. Thread-safe.
public final class LogApplier {
    private final Applicator rules;
    private final String clusterId;
    private final Fatal fatal;
    private final ClusterTime time;
    private final AppliedState published = new AppliedState();
    private final AppliedIndex applied = new AppliedIndex();
    private final ReentrantLock lock = new ReentrantLock();
    private volatile Snapshot current = new Snapshot(0, -1, State.EMPTY);
    /// Of the entry that this node has last tried to append.
    private volatile @Nullable Evaluation evaluated;

    private record Evaluation(State before, ByteBuffer entry, Applied applied, ByteBuffer outcomes) {
        @SuppressWarnings("ReferenceEquality") // Comparing two states costs more than applying an entry.
        boolean isOf(State state, byte[] data) {
            return before == state && entry.equals(ByteBuffer.wrap(data));
        }
    }

    public LogApplier(Applicator rules, Clock clock, String clusterId, Fatal fatal) {
        this.rules = rules;
        this.clusterId = clusterId;
        this.fatal = fatal;
        this.time = new ClusterTime(clock);
    }

    public AppliedState published() {
        return published;
    }

    public AppliedIndex applied() {
        return applied;
    }

    /// The state with its position in the log; the index is -1 before the first entry.
    public Snapshot current() {
        return current;
    }

    public long clusterTime() {
        return time.now();
    }

    ClusterTime time() {
        return time;
    }

    /// Runs the rules on an entry that is not yet in the log, and changes no state. [#apply] reuses the result if it
    /// gets the same entry in the same state.
    ///
    /// @return the index of the state that the entry was evaluated on
    long evaluate(byte[] data) throws RuleException {
        var before = current;
        evaluated = RuleException.catching(() -> evaluate(before.state(), data));
        return before.index();
    }

    private Evaluation evaluate(State before, byte[] data) {
        var entry = EntryCodec.decodeEntry(data);
        var next = rules.apply(before, entry);
        if (next.outcomes().size() != entry.proposals().size()) {
            throw new IllegalStateException(
                    next.outcomes().size() + " outcomes for " + entry.proposals().size() + " proposals");
        }
        var outcomes = OutcomeCodec.encode(next.outcomes());
        requireOwnCluster(next.state());
        return new Evaluation(before, ByteBuffer.wrap(data), next, ByteBuffer.wrap(outcomes));
    }

    /// Ends the process before it throws.
    ///
    /// @return the encoded outcomes; empty if the entry was applied before
    public Optional<byte[]> apply(long term, long index, byte[] data) {
        lock.lock();
        try {
            return index <= current.index() ? Optional.empty() : Optional.of(advance(term, index, data));
        } catch (NewerRelease e) {
            fatal.because(e.getMessage());
            throw e;
        } catch (RuntimeException | Error e) {
            var failure = new IllegalStateException("log entry " + index + " cannot be applied: " + e.getMessage()
                    + "; if no voter can apply it, stop all nodes and run 'fci recover --before " + index
                    + "' on a voter", e);
            fatal.because(failure);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    private byte[] advance(long term, long index, byte[] data) {
        var known = evaluated;
        evaluated = null;
        var result = known != null && known.isOf(current.state(), data) ? known : evaluate(current.state(), data);
        var next = result.applied();
        time.applied(term, index, next.state().clusterTime());
        current = new Snapshot(term, index, next.state());
        published.advance(next);
        applied.raise(index);
        return result.outcomes().array();
    }

    /// Replaces the state, unless it is already as new as the snapshot.
    public void restore(Snapshot snapshot) {
        NewerRelease.require(snapshot.state().featureLevel());
        requireOwnCluster(snapshot.state());
        lock.lock();
        try {
            if (snapshot.index() > current.index()) {
                time.applied(snapshot.term(), snapshot.index(), snapshot.state().clusterTime());
                current = snapshot;
                published.restore(snapshot.state());
                applied.raise(snapshot.index());
            }
        } finally {
            lock.unlock();
        }
    }

    private void requireOwnCluster(State state) {
        state.clusterId().filter(id -> !id.equals(clusterId)).ifPresent(id -> {
            throw new IllegalStateException("the log belongs to cluster " + id + ", this node to " + clusterId);
        });
    }
}
