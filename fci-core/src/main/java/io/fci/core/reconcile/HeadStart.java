package io.fci.core.reconcile;

import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// When many groups are assigned at once, those with the highest priority start alone for a moment. Being first in the
/// guard's queue is not enough: their programs would then share the CPUs with hundreds of others.
final class HeadStart {
    static final int MIN_GROUPS = 32;
    static final long MILLIS = 100;

    private final NodeName self;
    private final SortedSet<GroupName> waiting = new TreeSet<>();
    private long until;

    HeadStart(NodeName self) {
        this.self = self;
    }

    /// @param assigned to any node, since the last call; the nodes share the log, and virtual machines their hosts
    void assigned(List<Group> assigned, long now) {
        if (assigned.size() < MIN_GROUPS || !waiting.isEmpty()) {
            return;
        }
        int highest = assigned.stream().mapToInt(group -> group.spec().priority()).max().orElseThrow();
        assigned.stream().filter(group -> group.spec().priority() < highest)
                .filter(group -> group.owner().orElseThrow().node().equals(self))
                .forEach(group -> waiting.add(group.name()));
        until = now + MILLIS;
    }

    /// Removes the groups that must wait from `due`, or adds them when their wait is over.
    void apply(SortedSet<GroupName> due, long now) {
        if (now < until) {
            due.removeIf(waiting::contains);
        } else {
            due.addAll(waiting);
            waiting.clear();
        }
    }

    long nextLook(long latest) {
        return waiting.isEmpty() ? latest : Math.min(latest, until);
    }

    void clear() {
        waiting.clear();
    }
}
