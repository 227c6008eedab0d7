package io.fci.server;

import io.fci.core.state.StopReason;
import io.fci.core.wording.KillRemedies;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.ToDaemon;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Remembers why the guard killed groups during the present suspension. If the last kill ends the incarnation, no
/// release carries those reasons to the log, so they are added to the report of the teardown. Called by the link's
/// reader thread.
final class ExpiryKills {
    /// The log knows the other obstacles before the lease expires.
    private static final Set<GroupStopReason> FOUND_DURING_SUSPENSION = EnumSet.of(GroupStopReason.LIMIT_EXCEEDED,
            GroupStopReason.FREEZE_FAILED, GroupStopReason.IO_URING, GroupStopReason.FOREIGN_CGROUP,
            GroupStopReason.KILLED_BY_LAUNCHER);
    /// The text must fit into an event.
    private static final int MAX_REASONS = 2;

    private final Map<GroupStopReason, Claim> firstByReason = new EnumMap<>(GroupStopReason.class);

    void received(ToDaemon message) {
        if (message instanceof ToDaemon.GroupStopping stopping) {
            killed(stopping.group(), stopping.reason());
        } else if (message instanceof ToDaemon.GroupStopped stopped) {
            killed(stopped.group(), stopped.reason());
        } else if (message instanceof ToDaemon.Resumed || message instanceof ToDaemon.Suspended
                || message instanceof ToDaemon.LeaseHeld) {
            firstByReason.clear();
        }
    }

    private void killed(Claim group, GroupStopReason reason) {
        if (FOUND_DURING_SUSPENSION.contains(reason)) {
            firstByReason.putIfAbsent(reason, group);
        }
    }

    /// Follows the guard's own reason for the end of this incarnation; empty if it killed no group before.
    String clauses(long incarnation) {
        return firstByReason.entrySet().stream().filter(each -> each.getValue().incarnation() == incarnation)
                .limit(MAX_REASONS)
                .map(each -> "; killed " + each.getValue().group() + " because "
                        + KillRemedies.explain(StopReason.valueOf(each.getKey().name()).message()))
                .collect(Collectors.joining());
    }
}
