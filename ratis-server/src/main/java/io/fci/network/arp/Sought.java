package io.fci.network.arp;

import io.fci.core.state.GroupName;
import io.fci.core.state.Networks;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState.Phase;
import io.fci.core.state.State;
import java.util.LinkedHashSet;
import java.util.Set;

/// An address that came online on a node, once: another start is another one.
record Sought(long incarnation, GroupName group, long epoch, ResourceName resource, int attempt,
        ResourceKind.Address address) {
    /// All that are online on a node. Behind proxy ARP, an address has no conflict check and is seen at the proxy.
    static Set<Sought> on(NodeName self, State state) {
        var all = new LinkedHashSet<Sought>();
        for (var group : state.groups().ownedBy(self).toList()) {
            group.owner().filter(o -> o.intent() instanceof Intent.Run).ifPresent(owned -> {
                for (var resource : group.inEffect().resources()) {
                    var its = group.resource(resource.name());
                    if (resource.kind() instanceof ResourceKind.Address address && address.conflictCheck()
                            && its.phase() == Phase.ONLINE) {
                        all.add(new Sought(owned.incarnation(), group.name(), owned.epoch(), resource.name(),
                                its.attempt(), address));
                    }
                }
            });
        }
        return all;
    }

    /// Whether the peer may be on the address's link. One behind a router would see it nowhere, or at the router.
    boolean isVisibleTo(Node peer, Node owner) {
        return !address.foreign() || peer.networks().isEmpty() || (isIn(owner)
                ? isIn(peer)
                : peer.networks().stream().filter(network -> network.contains(":") == address.ip().contains(":"))
                        .anyMatch(owner.networks()::contains));
    }

    private boolean isIn(Node node) {
        return node.networks().stream().anyMatch(network -> Networks.contains(network, address.ip()));
    }
}
