package io.fci.consensus;

import io.fci.core.Beginning;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.placement.Handover;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/// A journal of one node in memory: every proposal is an entry of its own, decided by the real core at once. Cluster time
/// moves only when the test says so.
public final class FakeJournal implements Journal, Elections {
    private record Parked(Proposal proposal, CompletableFuture<Outcome> answer) {}

    private final NodeName self;
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private final List<Command> proposed = new CopyOnWriteArrayList<>();
    private final List<Command> decided = new CopyOnWriteArrayList<>();
    private final AtomicLong reads = new AtomicLong();
    private final List<Parked> parked = new ArrayList<>();
    private final AtomicReference<Runnable> interference = new AtomicReference<>();
    private final AtomicReference<Runnable> aftermath = new AtomicReference<>();
    private volatile State state;
    private volatile Optional<State> behind = Optional.empty();
    private volatile Optional<NotDecided> failure = Optional.empty();
    private volatile Optional<NotDecided> loss = Optional.empty();
    private volatile boolean leads = true;
    private volatile long heardMillisAgo;
    private volatile Progress progress = Progress.NO_BACKLOG;
    private volatile Optional<NodeName> other = Optional.empty();
    private volatile SortedMap<NodeName, Handover.Follower> voters = new TreeMap<>();
    private volatile SortedSet<NodeName> mute = new TreeSet<>();
    private final List<String> elections = new CopyOnWriteArrayList<>();
    private boolean parking;
    private long clusterTime = 1_000;
    private long wallMillis = 1_700_000_000_000L;

    public FakeJournal(NodeName self) {
        this(self, Beginning.STATE);
    }

    public FakeJournal(NodeName self, State state) {
        this.self = self;
        this.state = state;
    }

    /// Lets cluster time and wall time pass.
    public synchronized void advance(long millis) {
        clusterTime += millis;
        wallMillis += millis;
    }

    /// Until this node has heard of something that it asked for itself, it knows nothing new.
    public void fallBehind() {
        fallBehindTo(state);
    }

    /// The same for a node that has only applied the given state.
    public void fallBehindTo(State earlier) {
        behind = Optional.of(earlier);
    }

    /// Runs the action before the next proposal is decided, as a concurrent writer would.
    public void beforeNextProposal(Runnable action) {
        interference.set(action);
    }

    /// Runs the action after the next proposal is decided and before its outcome is returned.
    public void afterNextProposal(Runnable action) {
        aftermath.set(action);
    }

    /// From now on nothing is decided; empty: everything is again.
    public void failWith(Optional<NotDecided> next) {
        failure = next;
    }

    /// From now on everything is decided, but whoever proposed it is answered this; empty: the outcome again.
    public void answerWith(Optional<NotDecided> next) {
        loss = next;
    }

    /// From now on proposals wait.
    public synchronized void park() {
        parking = true;
    }

    /// What waits is decided in order, and nothing waits any more.
    public void unpark() {
        taken().forEach(p -> p.answer().complete(decide(p.proposal())));
    }

    /// What waits is not decided, and nothing waits any more.
    public void drop(NotDecided why) {
        taken().forEach(p -> p.answer().completeExceptionally(why));
    }

    private synchronized List<Parked> taken() {
        parking = false;
        var taken = List.copyOf(parked);
        parked.clear();
        return taken;
    }

    public void lead(boolean mine) {
        leads = mine;
        other = Optional.of(self);
    }

    /// Somebody else leads, or nobody.
    public void leadBy(Optional<NodeName> leader) {
        leads = false;
        other = leader;
    }

    /// How long ago this node heard of the others.
    public void heard(long millisAgo) {
        heardMillisAgo = millisAgo;
    }

    public void progress(long applied, long committed) {
        progress = new Progress(applied, committed);
    }

    @Override
    public Progress progress() {
        return progress;
    }

    /// What this leader sees of the other voters.
    public void followers(SortedMap<NodeName, Handover.Follower> next) {
        voters = next;
    }

    /// What was asked for: "hand over to n2", "stand against n1".
    public List<String> elections() {
        return List.copyOf(elections);
    }

    @Override
    public SortedMap<NodeName, Handover.Follower> followers() {
        return voters;
    }

    /// Who says from now on that it does not reach this leader.
    public void silence(NodeName... nodes) {
        mute = new TreeSet<>(List.of(nodes));
    }

    @Override
    public SortedSet<NodeName> mute() {
        return mute;
    }

    @Override
    public CompletableFuture<Boolean> handOver(NodeName to) {
        elections.add("hand over to " + to);
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public void standAgainst(NodeName leader) {
        elections.add("stand against " + leader);
    }

    /// What was asked for, in order, whatever became of it.
    public List<Command> proposed() {
        return List.copyOf(proposed);
    }

    /// What is in the log and was accepted, in order.
    public List<Command> decided() {
        return List.copyOf(decided);
    }

    /// How often somebody looked at the state.
    public long reads() {
        return reads.get();
    }

    /// Decides one command and answers at once.
    public synchronized Outcome decide(Proposal proposal) {
        var before = state;
        var applied = Cluster.apply(before, new Entry(clusterTime, wallMillis, List.of(proposal)));
        var outcome = applied.outcomes().getFirst();
        // First: whoever sees the state may ask what led to it.
        if (outcome instanceof Outcome.Accepted) {
            decided.add(proposal.command());
        }
        state = applied.state();
        subscribers.forEach(f -> f.changed(new Change.Advanced(before, applied)));
        return outcome;
    }

    @Override
    public State state() {
        reads.incrementAndGet();
        return behind.orElse(state);
    }

    @Override
    public CompletableFuture<Outcome> propose(Proposal proposal) {
        // Read once, and first: the test may change it as soon as it sees the proposal.
        var refused = failure;
        proposed.add(proposal.command());
        if (refused.isPresent()) {
            return CompletableFuture.failedFuture(refused.get());
        }
        synchronized (this) {
            if (parking) {
                var answer = new CompletableFuture<Outcome>();
                parked.add(new Parked(proposal, answer));
                return answer;
            }
        }
        var lost = loss;
        var after = Optional.ofNullable(aftermath.getAndSet(null));
        Optional.ofNullable(interference.getAndSet(null)).ifPresent(Runnable::run);
        var outcome = decide(proposal);
        after.ifPresent(Runnable::run);
        behind = Optional.empty();
        return lost.<CompletableFuture<Outcome>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(outcome));
    }

    @Override
    public CompletableFuture<State> barrier() {
        behind = Optional.empty();
        return failure.<CompletableFuture<State>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(state));
    }

    @Override
    public synchronized Subscription follow(Subscriber subscriber) {
        subscriber.changed(new Change.Restored(state));
        subscribers.add(subscriber);
        return () -> subscribers.remove(subscriber);
    }

    @Override
    public synchronized long clusterTime() {
        return clusterTime;
    }

    @Override
    public Leadership leadership() {
        return new Leadership(leads ? Optional.of(self) : other, leads, 1, heardMillisAgo);
    }

    @Override
    public void close() {
        subscribers.clear();
    }
}
