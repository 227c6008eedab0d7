package io.fci.consensus.ratis.proposal;

import io.fci.consensus.NotDecided;
import io.fci.consensus.NotDecided.MaybeDone;
import io.fci.consensus.NotDecided.NotDone;
import io.fci.consensus.codec.EntryCodec;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The proposals of this node that are under way, each on a thread of its own until it is decided.
public final class Proposals {
    /// Of this node, wherever they are.
    static final int MOST = 10_000;

    /// The encoded size of all proposals in flight.
    static final int MAX_BYTES = 8 << 20;

    /// Larger proposals get only half of [#MAX_BYTES], so that bulk writers cannot block the reports of a failover.
    private static final int SMALL_BYTES = 4 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(Proposals.class);

    private final Way way;
    private final Executor threads;

    // Guarded by this.
    private int count;
    private long bytes;

    /// To the leader and back.
    public interface Way {
        Outcome decide(Proposal proposal) throws NotDecided, InterruptedException;
    }

    /// @param threads refuses when this node stops, and interrupts then what is under way
    public Proposals(Way way, Executor threads) {
        this.way = way;
        this.threads = threads;
    }

    /// @return completes exceptionally with [NotDecided] and nothing else
    public CompletableFuture<Outcome> propose(Proposal proposal) {
        int size = EntryCodec.encode(proposal).getSerializedSize();
        try {
            reserve(size);
        } catch (NotDone e) {
            return CompletableFuture.failedFuture(e);
        }
        var outcome = new CompletableFuture<Outcome>();
        try {
            threads.execute(() -> decide(proposal, size, outcome));
        } catch (RejectedExecutionException e) {
            release(size);
            outcome.completeExceptionally(new NotDone("this node is stopping"));
        }
        return outcome;
    }

    private synchronized void reserve(int size) throws NotDone {
        if (count >= MOST || bytes >= (size > SMALL_BYTES ? MAX_BYTES / 2 : MAX_BYTES)) {
            throw new NotDone("too many proposals are waiting (" + count + "); try again later");
        }
        count++;
        bytes += size;
    }

    private synchronized void release(int size) {
        count--;
        bytes -= size;
    }

    private void decide(Proposal proposal, int size, CompletableFuture<Outcome> outcome) {
        try {
            outcome.complete(way.decide(proposal));
        } catch (NotDecided e) {
            outcome.completeExceptionally(e);
        } catch (InterruptedException e) {
            outcome.completeExceptionally(new MaybeDone("this node is stopping"));
        } catch (RuntimeException e) {
            LOG.error("Proposal lost because of an internal error", e);
            outcome.completeExceptionally(new MaybeDone("internal error: " + e.getMessage()));
        } finally {
            release(size);
        }
    }
}
