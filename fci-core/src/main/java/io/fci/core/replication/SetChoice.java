package io.fci.core.replication;

import io.fci.core.placement.RebuildSafety;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The members that an owner wants in the set.
public final class SetChoice {
    private final State state;
    private final Group group;
    private final NodeName owner;
    private final SortedMap<NodeName, String> members;

    private SetChoice(State state, Group group) {
        this.state = state;
        this.group = group;
        this.owner = group.owner().orElseThrow().node();
        this.members = group.replication().members();
    }

    /// @param slow the members that hold up a commit
    /// @param mayJoin whether a running standby is close enough to the primary
    public static SortedMap<NodeName, String> of(State state, Group group, Predicate<NodeName> slow,
            Predicate<NodeName> mayJoin) {
        var choice = new SetChoice(state, group);
        if (CopyStates.policy(group).asynchronous()) {
            choice.members.keySet().retainAll(List.of(choice.owner));
            return choice.members;
        }
        choice.standbys().filter(choice::isAbsent).forEach(choice::drop);
        choice.standbys().filter(node -> CopyStates.isDraining(state, node)).forEach(choice::drop);
        // Dropping a slow copy helps nobody while commits wait for an absent one.
        if (choice.standbys().noneMatch(choice::isAbsent)) {
            choice.standbys().filter(slow).forEach(choice::drop);
        }
        // A rebuild goes last and alone, so that it counts on no copy that is leaving or slow.
        if (choice.members.equals(group.replication().members()) && choice.standbys().noneMatch(slow)) {
            choice.standbys().filter(node -> RebuildSafety.awaitsDrop(state, group, node)
                    && RebuildSafety.obstacle(state, group, node).isEmpty()).forEach(choice::drop);
        }
        ChildGroups.of(state, group).stream().map(ChildGroups::nodeOf).filter(mayJoin).forEach(choice::join);
        return choice.members;
    }

    /// Whether commits wait for a member that is not running, and that the set cannot do without.
    public static boolean needsAbsentMember(State state, Group group) {
        var choice = new SetChoice(state, group);
        choice.standbys().filter(choice::isAbsent).forEach(choice::drop);
        return choice.standbys().anyMatch(choice::isAbsent);
    }

    /// Joining ones first, because they are worth less.
    private Stream<NodeName> standbys() {
        return members.keySet().stream().filter(node -> !node.equals(owner))
                .sorted(Comparator.comparing(node -> group.replication().copy(node).isInSync())).toList().stream();
    }

    private boolean isAbsent(NodeName node) {
        return CopyStates.absence(state, group, node).isPresent();
    }

    /// An in-sync copy stays until its replacement is confirmed. That delays no commit, which needs the same data.
    private void drop(NodeName node) {
        var replication = group.replication();
        long remaining = members.keySet().stream().filter(other -> !other.equals(node))
                // A copy that is to be rebuilt will soon acknowledge nothing.
                .filter(other -> replication.copy(other).discard().isEmpty()
                        || RebuildSafety.awaitsDrop(state, group, other))
                .filter(other -> replication.copy(other).isInSync() || !replication.copy(node).isInSync()).count();
        if (remaining >= CopyStates.minCopies(state, group)) {
            members.remove(node);
        }
    }

    private void join(NodeName node) {
        var copy = group.replication().copy(node);
        CopyStates.report(state, group, node)
                .filter(report -> report.phase() == CopyReport.Phase.STANDBY && !report.dataId().isEmpty()
                        && !report.dataId().equals(copy.dataId()) && !copy.isKept() && copy.discard().isEmpty()
                        && !node.equals(owner) && !CopyStates.isDraining(state, node))
                .ifPresent(report -> members.put(node, report.dataId()));
    }
}
