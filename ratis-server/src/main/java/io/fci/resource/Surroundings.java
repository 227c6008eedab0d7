package io.fci.resource;

import io.fci.core.state.ResourceKind;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.Peer;
import io.fci.transport.guard.UnitPlan;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// What other nodes have said that matters to an address, as far as this node has heard.
@FunctionalInterface
public interface Surroundings {
    /// The first of the clients that an address had on other nodes, and who else may have spoken to it: at most
    /// [io.fci.transport.guard.Hands#MOST_PEERS].
    List<Peer> lastClients(InetAddress address);

    /// Passes on the clients that [#lastClients] did not return, as they become known, and repeats all of them. Does
    /// not block.
    ///
    /// @param receiver returns whether it wants more
    default void followClients(InetAddress address, List<Peer> known, Predicate<List<Peer>> receiver) {}

    default void unfollowClients(InetAddress address) {}

    /// Whether the conflict check for this start was done in advance and found nothing. Does not block.
    default boolean takeEarlyProbe(ResourceKind.Address address) {
        return false;
    }

    default NodeProbePorts probePorts() {
        return new NodeProbePorts(List.of());
    }

    /// The hosts whose traffic the routes of a group must not change. Does not block.
    default List<InetAddress> clusterHosts() {
        return List.of();
    }

    /// Why clients cannot reach the address on this node although its link is up; empty if nothing suggests that.
    default Optional<String> isolation(ResourceKind.Address address) {
        return Optional.empty();
    }

    /// The sentence about an address that somebody else has: it names the member of the cluster that it is, and how to remove it there. May
    /// ask them, for a bounded time.
    default String whoHas(ResourceKind.Address address, HandsRefused inUse) {
        return inUse.getMessage();
    }

    /// When systemd last began to stop the unit, by the monotonic clock; empty if it does not say. Waits for a bounded
    /// time.
    default Optional<Long> unitStopNanos(String unit) {
        return Optional.empty();
    }

    /// Waits for a bounded time.
    default UnitPlan planUnit(String unit) throws HandsRefused {
        return new UnitPlan(List.of());
    }

    default CopyControl copies() {
        return CopyControl.NONE;
    }
}
