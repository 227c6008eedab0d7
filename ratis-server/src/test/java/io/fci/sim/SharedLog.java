package io.fci.sim;

import io.fci.core.Beginning;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.placement.Deadlines;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// A modelled Raft: entries are committed in one order, every replica applies them late, a leader commits only while it
/// reaches a majority, and a proposal may be lost, late, doubled, or committed after its proposer died. A leader that lost
/// its followers believes in itself for a while. Only the voters of its [RaftQuorum] count; other members follow.
public final class SharedLog {
    private static final int USUAL_ECHOES = 50;
    private static final long TICK = 40 * Timeline.MILLI;
    private static final long ANSWER = 10 * Timeline.SECOND;
    private static final long WALL = 1_767_225_600_000L;

    private long stalledNanos;
    private long stallEnd;

    public record Committed(Proposal proposal, long ticket, State after, Outcome outcome) {}

    private record Pending(Proposal proposal, long ticket, long clusterTime) {}

    interface Observer {
        void committed(State before, Committed entry);
    }

    /// One daemon's copy, as long as that daemon lives.
    public final class Replica {
        private final Host host;
        final NodeName name;
        final Alive alive;
        final MachineClock clock;
        private final List<Consumer<State>> followers = new ArrayList<>();
        private final Map<Long, Consumer<Optional<Outcome>>> waiting = new TreeMap<>();
        private int applied;
        private long appliedAt;
        private boolean mine;
        private boolean pulling;
        private Optional<NodeName> leader = Optional.empty();
        private long term;
        private Runnable whenLeading = () -> {};

        private Replica(Host host, Alive alive, int applied) {
            this.host = host;
            this.name = host.name;
            this.alive = alive;
            this.clock = host.clock;
            this.applied = applied;
            this.appliedAt = clock.now();
        }

        State state() {
            return stateAt(applied);
        }

        long clusterTime() {
            return state().clusterTime() + Math.max(0, clock.now() - appliedAt) / 1_000_000;
        }

        /// The ID under which it runs Raft. Its data directory records that, so a replay does not change it.
        private Optional<String> raftId() {
            var known = stateAt(stored.getOrDefault(host, 0));
            return known.nodes().isEmpty()
                    ? Optional.of(name.value()).filter(_ -> host.identity.founder())
                    : known.node(name)
                            .filter(node -> node.voter() || !bent.broken().contains(Rule.A_FORMER_VOTER_WAITS_FOR_RAFT))
                            .flatMap(Node::raftId);
        }

        /// The Raft ID under which a node answers this one; empty if it does not.
        private Optional<String> answersAs(NodeName node) {
            return Optional.ofNullable(replicas.get(node))
                    .filter(other -> other.alive.acts() && connected(name, node) && !isDiskStalled(node))
                    .flatMap(Replica::raftId);
        }

        /// Starts to change the voters of Raft, if this node leads and the new voters answer.
        ///
        /// @return whether Raft has these voters now
        boolean configure(Map<NodeName, String> raftIds) {
            if (this != leading || !SharedLog.this.leads(this)) {
                return false;
            }
            quorum.begin(raftIds, this::answersAs);
            return quorum.is(raftIds);
        }

        void transferLeadership(NodeName to) {
            if (this == leading && answersAs(to).isPresent() && SharedLog.this.leads(replicas.get(to))) {
                crown(replicas.get(to));
            }
        }

        /// As far as this node knows.
        boolean leads() {
            return mine;
        }

        /// Nodes whose daemons this leader does not reach.
        Set<NodeName> unanswered() {
            return state().nodes().keySet().stream()
                    .filter(node -> replicas.get(node) == null || !replicas.get(node).alive.acts()
                            || host.isRemoved() || !connected(name, node))
                    .collect(Collectors.toSet());
        }

        /// Whether it hears its leader, or as one a majority.
        boolean decides() {
            return mine
                    ? quorum.isReached(this::answersAs)
                    : leader.filter(other -> !unanswered().contains(other)).isPresent();
        }

        void follow(Consumer<State> follower) {
            followers.add(follower);
        }

        /// Who leads, as far as this node knows.
        Optional<NodeName> leader() {
            return mine ? Optional.of(name) : leader;
        }

        /// Of the leader that it knows.
        long term() {
            return term;
        }

        /// What this node does as soon as it leads.
        void whenLeading(Runnable what) {
            whenLeading = what;
        }

        /// Stands for election although the leader may be well.
        void standAgainst(NodeName present) {
            if (leading != null && leading != this && leading.name.equals(present) && replicas.get(name) == this
                    && SharedLog.this.leads(this)) {
                crown(this);
            }
        }

        /// The answer is empty when it was not decided, which may still change.
        public void propose(Proposal proposal, Consumer<Optional<Outcome>> answer) {
            long ticket = ++tickets;
            waiting.put(ticket, answer);
            alive.after(this, ANSWER, () -> answer(ticket, Optional.empty()));
            var to = mine ? Optional.of(name) : leader;
            if (to.isEmpty() || host.isRemoved()) {
                alive.after(this, 100 * Timeline.MILLI, () -> answer(ticket, Optional.empty()));
                return;
            }
            long delay = wire.delay() + (dice.oneIn(60) ? stall(dice.between(0, 3 * Timeline.SECOND)) : 0);
            time.after(delay, () -> arrive(to.get(), proposal, ticket));
            if (dice.oneIn(echoes)) {
                time.after(delay + dice.between(0, longestEcho), () -> arrive(to.get(), proposal, 0));
            }
            if (proposal.command() instanceof Command.ReportResource report
                    && report.report() instanceof Command.Report.Stopped) {
                doubledStops.filter(when -> when.oneIn(2)).ifPresent(when -> time.after(
                        delay + when.between(Timeline.SECOND / 2, 6 * Timeline.SECOND),
                        () -> arrive(to.get(), proposal, 0)));
            }
        }

        private void arrive(NodeName to, Proposal proposal, long ticket) {
            var there = replicas.get(to);
            if (there == null || !there.alive.acts() || !wire.carries(name, to) || isCutOff(name, to) || !there.mine) {
                alive.after(this, wire.delay(), () -> answer(ticket, Optional.empty()));
            } else if (there == leading) {
                append(proposal, ticket);
            }
            // A leader of the past appends it to a log that will be cut: no answer ever comes.
        }

        private void answer(long ticket, Optional<Outcome> outcome) {
            var answer = waiting.remove(ticket);
            if (answer != null) {
                answer.accept(outcome);
            }
        }

        private void pull() {
            if (pulling || applied == entries.size()) {
                return;
            }
            pulling = true;
            long lag = this == leading ? 0 : wire.delay() + (dice.oneIn(100) ? dice.between(0, lagging) : 0);
            alive.after("apply", lag, () -> {
                pulling = false;
                if (!host.isRemoved() && (this == leading || (leading != null && leading.alive.acts()
                        && connected(leading.name, name) && faults.get(name) != ReplicaFault.STALLED
                        && !isDiskStalled(name)))) {
                    catchUp();
                }
            });
        }

        private void catchUp() {
            int from = applied;
            applied = entries.size();
            stored.put(host, applied);
            appliedAt = clock.now();
            for (int i = from; i < applied; i++) {
                answer(entries.get(i).ticket(), Optional.of(entries.get(i).outcome()));
            }
            if (applied > from) {
                followers.forEach(follower -> follower.accept(state()));
            }
        }

        private void standDown() {
            if (mine && this != leading) {
                mine = false;
                leader = Optional.empty();
            }
        }
    }

    private final Timeline time;
    private final Dice dice;
    private final Wire wire;
    private final RaftQuorum quorum;
    private final List<Observer> observers = new ArrayList<>();
    private final Bent bent;
    private final List<Committed> entries = new ArrayList<>();
    private final List<Pending> tail = new ArrayList<>();
    private final Map<NodeName, Replica> replicas = new TreeMap<>();
    private final Map<Host, Integer> stored = new HashMap<>();
    private final Map<NodeName, ReplicaFault> faults = new HashMap<>();
    private final Set<NodeName> stalledDisks = new HashSet<>();
    private Replica leading;
    /// The next deadline of a state is kept, because computing it at every tick would take a tenth of a run.
    private State dueIn = Beginning.STATE;
    private OptionalLong due = Deadlines.next(dueIn);
    private long terms;
    private long patience;
    private long lastGood;
    private long tickets;
    private long lagging;
    private Optional<Dice> doubledStops = Optional.empty();
    private int echoes = USUAL_ECHOES;
    private long longestEcho = 2 * Timeline.SECOND;

    SharedLog(Timeline time, Dice dice, Wire wire, List<NodeName> founders, Bent bent) {
        this.time = time;
        this.dice = dice;
        this.wire = wire;
        this.quorum = new RaftQuorum(founders);
        this.bent = bent;
        tick();
    }

    void observe(Observer observer) {
        observers.add(observer);
    }

    void setFault(NodeName node, ReplicaFault fault) {
        faults.put(node, fault);
    }

    /// A node with a stalled disk acknowledges no entry, applies none and cannot lead.
    void stallDisk(NodeName node, boolean stalled) {
        if (stalled) {
            stalledDisks.add(node);
        } else {
            stalledDisks.remove(node);
        }
    }

    boolean isDiskStalled(NodeName node) {
        return stalledDisks.contains(node);
    }

    boolean commits() {
        return leading != null && leads(leading);
    }

    boolean hasVoters(Map<NodeName, String> raftIds) {
        return quorum.is(raftIds);
    }

    /// The members refuse the key of the node's machine from now on.
    ///
    /// @param informed the machine still receives the entry that removes it
    void remove(NodeName node, boolean informed) {
        if (quorum.includes(node)) {
            throw new Violation(node + " is removed or replaced while Raft counts its vote");
        }
        var replica = replicas.remove(node);
        if (informed && replica != null && replica.alive.acts() && connected(leading.name, node)) {
            replica.catchUp();
        }
    }

    private boolean connected(NodeName one, NodeName other) {
        return wire.bothWays(one, other) && !isCutOff(one, other);
    }

    private boolean isCutOff(NodeName one, NodeName other) {
        return !one.equals(other)
                && (faults.get(one) == ReplicaFault.CUT_OFF || faults.get(other) == ReplicaFault.CUT_OFF);
    }

    private State stateAt(int applied) {
        return applied == 0 ? Beginning.STATE : entries.get(applied - 1).after();
    }

    /// How late replicas may be when they are late.
    void lagging(long nanos) {
        lagging = nanos;
    }

    /// Whether what is proposed is often proposed twice.
    public boolean echoes() {
        return echoes < USUAL_ECHOES;
    }

    void quiet() {
        echoing(USUAL_ECHOES, 2 * Timeline.SECOND);
    }

    /// One in so many proposals arrives a second time, up to so much later.
    void echoing(int oneIn, long nanos) {
        echoes = oneIn;
        longestEcho = nanos;
    }

    /// Every second report that something was stopped arrives again, seconds later.
    void doubleStops(Dice when) {
        doubledStops = Optional.of(when);
    }

    public State newest() {
        return stateAt(entries.size());
    }

    public List<Committed> entries() {
        return entries;
    }

    /// A daemon starts: it replays from what it had, less what it lost.
    Replica join(Host host, Alive alive) {
        int known = Math.max(0, stored.getOrDefault(host, 0) - dice.roll(30));
        var replica = new Replica(host, alive, known);
        if (!host.isRemoved()) {
            replicas.put(host.name, replica);
        }
        return replica;
    }

    public Optional<NodeName> leader() {
        return Optional.ofNullable(leading).map(replica -> replica.name);
    }

    /// The leader is made to hand over.
    void unseat() {
        patience = 0;
        lastGood = Long.MIN_VALUE / 2;
    }

    private void tick() {
        time.after(TICK, this::tick);
        boolean good = leading != null && replicas.get(leading.name) == leading && leads(leading);
        if (good && lastGood >= 0) {
            lastGood = time.now();
        } else if (time.now() - lastGood > patience) {
            elect();
        }
        if (good) {
            if (quorum.isChanging() && dice.oneIn(2)) {
                quorum.finish();
            }
            if (dueIn != leading.state()) {
                dueIn = leading.state();
                due = Deadlines.next(dueIn);
            }
            if (leading.mine && due.isPresent() && leading.clusterTime() >= due.getAsLong()) {
                append(Proposal.of(new Command.TimePassed(new TreeSet<>())), 0);
            }
            for (var replica : replicas.values()) {
                if (replica.alive.acts() && connected(leading.name, replica.name)) {
                    replica.standDown();
                    replica.leader = Optional.of(leading.name);
                    replica.term = terms;
                    replica.pull();
                }
            }
        }
    }

    private boolean leads(Replica candidate) {
        return candidate.alive.acts() && !isDiskStalled(candidate.name)
                && quorum.includes(candidate.name) && candidate.raftId().isPresent()
                && quorum.isReached(candidate::answersAs);
    }

    private void elect() {
        var candidates = replicas.values().stream().filter(this::leads).filter(r -> r != leading || lastGood >= 0)
                .toList();
        if (candidates.isEmpty()) {
            lastGood = Math.max(0, lastGood);
            return;
        }
        crown(dice.pick(candidates));
    }

    private void crown(Replica winner) {
        var old = leading;
        leading = winner;
        terms++;
        lastGood = time.now();
        patience = dice.delay(300 * Timeline.MILLI, 2 * Timeline.SECOND);
        // What the old leader had not committed survives as far as the new one had received it.
        int survives = tail.isEmpty() ? 0 : dice.roll(tail.size() + 1);
        tail.subList(survives, tail.size()).clear();
        if (old != null && old != leading) {
            old.alive.after(old, dice.delay(400 * Timeline.MILLI, 6 * Timeline.SECOND), old::standDown);
        }
        var fresh = leading;
        fresh.alive.after(fresh, dice.delay(5 * Timeline.MILLI, 200 * Timeline.MILLI), () -> {
            if (fresh == leading) {
                fresh.catchUp();
                fresh.mine = true;
                fresh.leader = Optional.of(fresh.name);
                fresh.term = terms;
                fresh.whenLeading.run();
                append(Proposal.of(new Command.Barrier()), 0);
                fresh.followers.forEach(follower -> follower.accept(fresh.state()));
            }
        });
    }

    private long stall(long nanos) {
        long end = time.now() + nanos;
        stalledNanos += Math.max(0, end - Math.max(time.now(), stallEnd));
        stallEnd = Math.max(stallEnd, end);
        return nanos;
    }

    /// The time so far in which this model held back a proposal. It does so even while no other fault is injected.
    long stalledNanos() {
        return stalledNanos - Math.max(0, stallEnd - time.now());
    }

    private void append(Proposal proposal, long ticket) {
        var pending = new Pending(proposal, ticket, leading.clusterTime());
        tail.add(pending);
        time.after(dice.delay(2 * Timeline.MILLI, 60 * Timeline.MILLI), () -> commit(pending));
    }

    private void commit(Pending upTo) {
        if (!tail.contains(upTo)) {
            return;
        }
        if (leading == null || replicas.get(leading.name) != leading || !leads(leading)) {
            time.after(30 * Timeline.MILLI, () -> commit(upTo));
            return;
        }
        while (!tail.isEmpty()) {
            var next = tail.removeFirst();
            var before = newest();
            var read = bent.of(before, next.proposal());
            var applied = Cluster.apply(bent.of(before), new Entry(next.clusterTime(), WALL + time.now() / 1_000_000,
                    List.of(read)));
            var entry = new Committed(read, next.ticket(), bent.result(before, applied.state()),
                    applied.outcomes().getFirst());
            entries.add(entry);
            observers.forEach(observer -> observer.committed(before, entry));
            if (next == upTo) {
                break;
            }
        }
        replicas.values().forEach(Replica::pull);
    }
}
