package io.fci.testkit;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.NotDecided;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Replaces Raft: applies each proposal at once, with the real rules, to one state that all nodes share. Thread-safe.
final class SharedLog {
    /// Longer than a lease, so that nodes report the lost quorum at once and not an election first.
    private static final long SILENCE_MILLIS = 1_000;

    private final List<Journal.Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private volatile State state = State.EMPTY;
    private Optional<NodeName> leader = Optional.empty();
    private long term;
    private long leaderChangedNanos = System.nanoTime();
    private long clusterTimeAtChange;

    State state() {
        return state;
    }

    synchronized Optional<NodeName> leader() {
        return leader;
    }

    /// @param next empty if there is no quorum
    synchronized void setLeader(Optional<NodeName> next) {
        if (!next.equals(leader)) {
            clusterTimeAtChange = clusterTime();
            leaderChangedNanos = System.nanoTime();
            leader = next;
            term += next.isPresent() ? 1 : 0;
        }
    }

    /// Applies a command of the kit itself.
    ///
    /// @throws IllegalStateException if the rules refuse it
    void commit(Command command) {
        commit(Proposal.of(command));
    }

    void commit(Proposal proposal) {
        if (apply(proposal) instanceof Outcome.Refused(var refusal)) {
            throw new IllegalStateException(refusal.message());
        }
    }

    /// Returns when the state is no longer `seen`, or after `timeout`.
    synchronized void awaitChange(State seen, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); state == seen && left > 0; left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /// The log as one run of a node sees it. Closing it disconnects that run.
    Journal connect(NodeName node) {
        return new Replica(node);
    }

    private synchronized Outcome apply(Proposal proposal) {
        var before = state;
        var applied = Cluster.apply(before, new Entry(clusterTime(), System.currentTimeMillis(), List.of(proposal)));
        state = applied.state();
        var change = new Change.Advanced(before, applied);
        subscribers.forEach(subscriber -> subscriber.changed(change));
        notifyAll();
        return applied.outcomes().getFirst();
    }

    /// Pauses while there is no leader, as in production.
    private synchronized long clusterTime() {
        return clusterTimeAtChange + (leader.isPresent() ? millisSinceLeaderChanged() : 0);
    }

    private long millisSinceLeaderChanged() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - leaderChangedNanos);
    }

    private final class Replica implements Journal {
        private final NodeName self;
        private volatile boolean closed;

        Replica(NodeName self) {
            this.self = self;
        }

        @Override
        public State state() {
            return state;
        }

        @Override
        public CompletableFuture<Outcome> propose(Proposal proposal) {
            synchronized (SharedLog.this) {
                return hasQuorum() ? CompletableFuture.completedFuture(apply(proposal)) : notDone();
            }
        }

        @Override
        public CompletableFuture<State> barrier() {
            synchronized (SharedLog.this) {
                return hasQuorum() ? CompletableFuture.completedFuture(state) : notDone();
            }
        }

        private boolean hasQuorum() {
            return !closed && leader.isPresent();
        }

        private <T> CompletableFuture<T> notDone() {
            return CompletableFuture
                    .failedFuture(new NotDecided.NotDone(closed ? "this node is stopping" : "no leader is known"));
        }

        @Override
        public Subscription follow(Subscriber subscriber) {
            Subscriber whileOpen = change -> {
                if (!closed) {
                    subscriber.changed(change);
                }
            };
            synchronized (SharedLog.this) {
                subscriber.changed(new Change.Restored(state));
                subscribers.add(whileOpen);
            }
            return () -> subscribers.remove(whileOpen);
        }

        @Override
        public Leadership leadership() {
            synchronized (SharedLog.this) {
                return hasQuorum()
                        ? new Leadership(leader, leader.get().equals(self), term, 0)
                        : new Leadership(Optional.empty(), false, term, SILENCE_MILLIS + millisSinceLeaderChanged());
            }
        }

        @Override
        public long clusterTime() {
            return SharedLog.this.clusterTime();
        }

        @Override
        public void close() {
            synchronized (SharedLog.this) {
                closed = true;
            }
        }
    }
}
