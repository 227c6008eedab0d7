package io.fci.core.placement;

import io.fci.core.state.Claims;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.Ownership;
import io.fci.core.state.ProbeMethod;
import io.fci.core.state.Reservation;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Two groups may name one disk or unit. A probe for activity cannot see that while the other group is starting, moving
/// or waiting for fencing, so nodes compare what the names resolve to. A group with an owner takes precedence; of two
/// groups without one, the older does.
public final class CompetingGroups {
    /// A resource of another group that takes precedence if it is the same disk or unit.
    ///
    /// @param claim as in [Claims]
    /// @param system says how to resolve the disk; empty for an agent and for a reservation
    public record Competitor(GroupName group, ResourceName resource, String claim, Optional<FileSystem> system) {
        public static Competitor of(GroupName group, ResourceSpec resource) {
            return new Competitor(group, resource.name(), Claims.storageOrUnit(resource.kind()).orElseThrow(),
                    resource.kind() instanceof FileSystem system ? Optional.of(system) : Optional.empty());
        }
    }

    private CompetingGroups() {}

    /// Whether the resource must be compared. One that runs as specified is never interrupted for this.
    public static boolean mustCompare(Group group, ResourceSpec resource) {
        boolean started = group.owner().isPresent() && !group.probes().holds(resource.name())
                && group.inEffect().resource(resource.name()).filter(running -> running.kind().equals(resource.kind()))
                        .isPresent();
        return isComparable(resource) && !started;
    }

    /// Only groups with a possible owner in common count, because a name may mean something else on other nodes.
    public static List<Competitor> of(State state, Group group) {
        if (group.spec().resources().stream().noneMatch(resource -> mustCompare(group, resource))) {
            return List.of();
        }
        var reserved = state.groups().withReservations().filter(other -> !other.name().equals(group.name()))
                .flatMap(other -> other.reservations().stream()
                        .filter(each -> Reservation.concerns(other, each.claim(), group))
                        .map(each -> new Competitor(other.name(), each.resource(), each.claim(), Optional.empty())))
                .filter(each -> Claims.device(each.claim()).or(() -> Claims.unit(each.claim())).isPresent());
        return Stream.concat(specified(state, group), reserved).distinct().toList();
    }

    private static Stream<Competitor> specified(State state, Group group) {
        return state.groups().withStorageOrUnit().filter(other -> !other.name().equals(group.name()))
                .filter(other -> state.nodes().keySet().stream()
                        .anyMatch(node -> !state.isWitness(node) && group.spec().mayRunOn(node)
                                && other.spec().mayRunOn(node)))
                .filter(other -> !(other.ownership() instanceof Ownership.Unowned)
                        || (other.desired() == Group.Desired.ONLINE && isOlder(other, group)))
                .flatMap(other -> Stream.of(other.spec(), other.inEffect()).flatMap(spec -> spec.resources().stream())
                        .filter(CompetingGroups::isComparable)
                        // Otherwise the agent's own probe decides, because groups may share what it names.
                        .filter(resource -> !(resource.kind() instanceof OcfAgent) || other.waiting().isPresent())
                        .filter(resource -> isOlder(other, group) || !isBlocked(state, other, resource.name()))
                        .map(resource -> Competitor.of(other.name(), resource)));
    }

    /// A resource that was added to a running group and never started. It must not block the group that blocks it.
    private static boolean isBlocked(State state, Group group, ResourceName resource) {
        return group.probes().heldResources().contains(resource) && ProbeResults.blocking(state, group).stream()
                .anyMatch(report -> report.finding().resource().equals(resource));
    }

    /// Groups that one entry created have the same revision.
    private static boolean isOlder(Group one, Group other) {
        int order = Long.compare(one.versions().createRevision(), other.versions().createRevision());
        return order != 0 ? order < 0 : one.name().compareTo(other.name()) < 0;
    }

    private static boolean isComparable(ResourceSpec resource) {
        return resource.probe() != ProbeMethod.Setting.SKIP && Claims.storageOrUnit(resource.kind()).isPresent();
    }
}
