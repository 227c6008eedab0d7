package io.fci.core.reconcile;

import io.fci.core.command.Command;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.Reservation;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import java.util.List;

/// Confirms that reserved addresses, disks and other claims are free. Derived from the state in every round, so that it also covers a resource
/// that never started, a lost report and a new daemon. A group that is stopping confirms with its release instead.
final class RemovalReports {
    private RemovalReports() {}

    static List<Command.ReportResource> due(Group group, NodeName self, long incarnation, Observed observed) {
        var owner = group.owner().orElse(null);
        if (group.reservations().isEmpty() || owner == null || !owner.is(self, incarnation, owner.epoch())
                || !(owner.intent() instanceof Ownership.Intent.Run)) {
            return List.of();
        }
        var held = observed.held().get(new Orders.EpochKey(group.name(), owner.epoch()));
        return group.reservations().stream().map(Reservation::resource).distinct()
                .filter(name -> held == null || isIdle(held, name) || isCurrent(group, held, name))
                .map(name -> new Command.ReportResource(self, incarnation, group.name(), owner.epoch(), name, 0,
                        new Command.Report.Removed(group.versions().modRevision()), 0))
                .toList();
    }

    private static boolean isIdle(Observed.Held held, ResourceName name) {
        var there = held.resources().get(name);
        return there == null || there.phase() == Observed.Phase.IDLE;
    }

    /// The newest attempt starts only after the earlier ones have stopped. The attempt of a broken or stopping resource
    /// proves nothing, because a new daemon guesses it.
    private static boolean isCurrent(Group group, Observed.Held held, ResourceName name) {
        var there = held.resources().get(name);
        var wanted = group.resources().get(name);
        if (there == null || wanted == null || there.attempt() != wanted.attempt()) {
            return false;
        }
        return switch (there.phase()) {
            case IDLE, BROKEN, STOPPING -> false;
            case STARTING, UNREADY, RUNNING -> !(there.spec().kind() instanceof ResourceKind.Ipv6Tunnel tunnel)
                    || isCurrent(group, held, tunnel.from());
        };
    }
}
