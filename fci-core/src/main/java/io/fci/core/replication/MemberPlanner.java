package io.fci.core.replication;

import io.fci.core.command.Command;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyStanding;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replicated;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Decides, on the owner, which asynchronous standbys are intact, and which have fallen behind. One instance serves one
/// epoch. Times are as in [SetPlanner].
public final class MemberPlanner {
    /// Lower than the limit, so that a standby near it is not confirmed and dropped in turn.
    private static final long MAX_JOIN_LAG_MILLIS = 5_000;

    /// The oldest position of the primary that each standby has not reached.
    private final SortedMap<NodeName, Mark> marks = new TreeMap<>();
    /// The run that has caught up; empty for a standby that is behind.
    private final SortedMap<NodeName, Optional<String>> verdicts = new TreeMap<>();
    private Optional<CopyStatus> unread = Optional.empty();
    private long receivedAt;

    private record Mark(String run, long offset, long since) {}

    /// Takes a status that has just arrived. One of a server that does not answer has old positions.
    void observe(CopyStatus status, long epoch, long now) {
        if (status.trouble().isEmpty() && !status.details().facts().deniesSessions()
                && status.primary().filter(primary -> primary.epoch() == epoch).isPresent()) {
            unread = Optional.of(status);
            receivedAt = now;
        } else {
            paused();
        }
    }

    void paused() {
        marks.clear();
        verdicts.clear();
        unread = Optional.empty();
    }

    /// The next proposal; the same one again until the state has it.
    Optional<Command.OfCopies> next(State state, Group group) {
        var replication = group.replication();
        if (!CopyStates.keepsLastWrites(state, group) || !replication.isPromoted()) {
            paused();
            return Optional.empty();
        }
        var standbys = ChildGroups.of(state, group).stream().map(ChildGroups::nodeOf)
                .filter(node -> !replication.copy(node).isMember()).toList();
        unread.ifPresent(status -> standbys.forEach(node -> judge(state, group, node, status)));
        unread = Optional.empty();
        return standbys.stream().filter(node -> verdicts.containsKey(node) && verdicts.get(node)
                .map(run -> !replication.copy(node).standing().isIntact()
                        && streaming(state, group, node).filter(report -> report.run().equals(run)).isPresent())
                .orElse(replication.copy(node).mayBeDropped())).findFirst()
                .map(node -> new Command.SetMember(group.name(), node, replication.version(), verdicts.get(node)));
    }

    private static Optional<CopyReport> streaming(State state, Group group, NodeName node) {
        return CopyStates.report(state, group, node).filter(report -> CopyStates.isCurrentStandby(state, group, node)
                && !report.dataId().isEmpty() && report.offer().isEmpty() && !report.details().catchingUp());
    }

    private void judge(State state, Group group, NodeName node, CopyStatus status) {
        var report = streaming(state, group, node);
        var run = report.map(CopyReport::run).orElse("");
        long reached = report.map(each -> reached(state, group, node, each, status)).orElse(-1L);
        var fresh = new Mark(run, status.position().offset(), receivedAt);
        var mark = marks.getOrDefault(node, fresh);
        if (!mark.run().equals(run)) {
            mark = new Mark(run, fresh.offset(), mark.since());
        }
        long lagMillis = reached >= fresh.offset() ? 0 : receivedAt - mark.since();
        verdicts.remove(node);
        if (reached >= mark.offset() && lagMillis < MAX_JOIN_LAG_MILLIS) {
            verdicts.put(node, Optional.of(run));
        } else if ((reached < mark.offset() && lagMillis >= CopyStanding.MAX_LAG_MILLIS)
                || isDrained(state, group, node)) {
            // One that has reached its mark only seems that far behind, because the primary's statuses are slow.
            verdicts.put(node, Optional.empty());
        }
        marks.put(node, reached >= mark.offset() ? fresh : mark);
    }

    /// A lost node gets the whole time, because the primary may be about to fail for the same reason.
    private static boolean isDrained(State state, Group group, NodeName node) {
        return state.nodes().get(node).isPaused() && ChildGroups.on(state, group, node).flatMap(Group::owner).isEmpty();
    }

    /// Redis knows its replicas only by their addresses, which need not be those of their nodes.
    private static long reached(State state, Group group, NodeName node, CopyReport report, CopyStatus status) {
        var followers = status.primary().orElseThrow().followers();
        var replicated = group.spec().replicated().orElseThrow();
        boolean program = replicated.hasDriverProgram();
        if (program && followers.isEmpty()) {
            // A driver program need not list its followers.
            return status.position().offset();
        }
        if (program || replicated.engine() instanceof Replicated.Postgresql) {
            return Optional.ofNullable(followers.get(report.dataId())).map(CopyStatus.Follower::flushed).orElse(-1L);
        }
        var known = state.nodes().values().stream().flatMap(MemberPlanner::hosts).toList();
        return hosts(state.nodes().get(node)).filter(followers::containsKey).map(followers::get)
                .mapToLong(CopyStatus.Follower::flushed).max()
                .orElseGet(() -> followers.entrySet().stream().filter(each -> !known.contains(each.getKey()))
                        .mapToLong(each -> each.getValue().flushed()).min().orElse(-1));
    }

    private static Stream<String> hosts(Node node) {
        return node.allAddresses().stream()
                .map(addresses -> Node.Addresses.host(addresses.raft()).replace("[", "").replace("]", ""));
    }
}
