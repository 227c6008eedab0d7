package io.fci.server.warmup;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.OutcomeCodec;
import io.fci.core.Cluster;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/// Decides at once and alone, by the real rules, and forgets everything with this object. Entries are written and read as those of
/// the real log are.
final class JournalInMemory implements Journal {
    private final NodeName self;
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private volatile State state = State.EMPTY;
    private long entries;

    JournalInMemory(NodeName self) {
        this.self = self;
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public synchronized CompletableFuture<Outcome> propose(Proposal proposal) {
        entries++;
        var entry = EntryCodec.decodeEntry(EntryCodec.encode(new Entry(entries, entries, List.of(proposal))));
        var before = state;
        var applied = Cluster.apply(before, entry);
        state = applied.state();
        subscribers.forEach(f -> f.changed(new Change.Advanced(before, applied)));
        return CompletableFuture.completedFuture(
                OutcomeCodec.decodeOutcomes(OutcomeCodec.encode(applied.outcomes())).getFirst());
    }

    @Override
    public CompletableFuture<State> barrier() {
        return CompletableFuture.completedFuture(state);
    }

    @Override
    public synchronized Subscription follow(Subscriber subscriber) {
        subscriber.changed(new Change.Restored(state));
        subscribers.add(subscriber);
        return () -> subscribers.remove(subscriber);
    }

    @Override
    public Leadership leadership() {
        return new Leadership(Optional.of(self), true, 1, 0);
    }

    @Override
    public synchronized long clusterTime() {
        return entries;
    }

    @Override
    public void close() {
        subscribers.clear();
    }
}
