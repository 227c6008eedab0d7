package io.fci.consensus.ratis.election;

import io.fci.consensus.ratis.transport.LogReport;
import io.fci.core.health.LogFaults.Contradiction;
import io.fci.core.health.LogFaults.Deadlock;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The latest that this node has heard about the log of each other member. Thread-safe; never blocks.
public final class PeerLogs {
    /// Several rounds of comparisons, and longer than the slowest profile's pause between two elections.
    private static final Duration FRESH = Duration.ofSeconds(5);

    private final NodeName self;
    private final Clock clock;
    private final Map<NodeName, Heard> reports = new ConcurrentSkipListMap<>();
    private final Map<NodeName, Long> ignoredVoteNanos = new ConcurrentHashMap<>();

    /// @param diverges its history and this node's contradict each other
    /// @param conclusive this node had replayed its own log when it compared
    public record Heard(LogReport report, boolean diverges, boolean conclusive, long nanos) {}

    public PeerLogs(NodeName self, Clock clock) {
        this.self = self;
        this.clock = clock;
    }

    /// @return whether the peer's history was not known to diverge before
    public boolean record(LogReport report, boolean diverges, boolean conclusive) {
        var before = reports.put(report.node(), new Heard(report, diverges, conclusive, clock.monotonicNanos()));
        return before == null || !before.diverges();
    }

    public void voteIgnored(NodeName peer) {
        ignoredVoteNanos.put(peer, clock.monotonicNanos());
    }

    public void retain(Collection<NodeName> members) {
        reports.keySet().retainAll(members);
        ignoredVoteNanos.keySet().retainAll(members);
    }

    public Optional<Heard> within(NodeName peer, Duration age) {
        return Optional.ofNullable(reports.get(peer)).filter(heard -> isWithin(heard.nanos(), age));
    }

    /// A replaced node has another Raft ID, or reports its new log before it takes part.
    public boolean diverges(NodeName peer, String raftId) {
        return reports.get(peer) instanceof Heard heard && heard.diverges()
                && heard.report().raftId().equals(Optional.of(raftId));
    }

    /// Whether a running peer has another history, and it is still open which of the two the cluster has.
    public boolean isDisputed() {
        return reports.values().stream().anyMatch(heard -> heard.diverges() && isWithin(heard.nanos(), FRESH)
                && heard.report().contradiction().isEmpty());
    }

    /// One that is turned off still counts, until it is replaced or removed.
    public Stream<Contradiction> contradictions(State state) {
        return reports.values().stream()
                .filter(heard -> isWithin(heard.nanos(), FRESH)
                        || state.node(heard.report().node()).flatMap(Node::raftId).equals(heard.report().raftId()))
                .flatMap(heard -> heard.report().contradiction().stream());
    }

    /// Call only while this node has no leader.
    ///
    /// @param restored this node does not vote
    public Optional<Deadlock> deadlock(List<NodeName> voters, boolean restored) {
        var absent = select(voters, voter -> !voter.equals(self) && within(voter, FRESH).isEmpty() && !voted(voter));
        var diverged = select(voters, voter -> within(voter, FRESH).filter(Heard::diverges).isPresent());
        var barred = select(voters, voter -> voter.equals(self)
                ? restored
                : within(voter, FRESH).map(heard -> heard.report().restored()).orElse(false) || voted(voter));
        var intact = select(voters, voter -> Stream.of(absent, diverged, barred).noneMatch(set -> set.contains(voter)));
        if (intact.size() > voters.size() / 2) {
            return Optional.empty();
        }
        if (!diverged.isEmpty()) {
            var nodes = Stream.concat(Stream.of(self), diverged.stream()).toList();
            return Optional.of(new Deadlock.Diverged(nodes, absent));
        }
        return barred.isEmpty() ? Optional.empty() : Optional.of(new Deadlock.Restored(barred, intact, absent));
    }

    private boolean voted(NodeName voter) {
        return ignoredVoteNanos.get(voter) instanceof Long nanos && isWithin(nanos, FRESH);
    }

    private static List<NodeName> select(List<NodeName> voters, Predicate<NodeName> wanted) {
        return voters.stream().filter(wanted).sorted().toList();
    }

    private boolean isWithin(long nanos, Duration age) {
        return clock.monotonicNanos() - nanos < age.toNanos();
    }
}
