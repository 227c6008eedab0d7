package io.fci.network.connections;

import io.fci.core.state.Networks;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceState.Phase;
import io.fci.core.state.State;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A group address that is online on a node, or whose group is stopping there.
///
/// @param network whose hosts are its neighbours; empty for a tunnel, which has none
/// @param resets whether its TCP connections are reset when it moves
record HeldAddress(InetAddress address, String group, Optional<String> network, boolean resets, long epoch,
        boolean stopping) {
    static List<HeldAddress> on(NodeName node, State state) {
        var held = new ArrayList<HeldAddress>();
        state.groups().ownedBy(node).forEach(group -> {
            var owner = group.owner().orElseThrow();
            boolean stopping = owner.intent() instanceof Intent.Stop;
            for (var resource : group.inEffect().resources()) {
                if (stopping || group.resource(resource.name()).phase() == Phase.ONLINE) {
                    group.inEffect().ip(resource).ifPresent(ip -> held.add(new HeldAddress(InetAddress.ofLiteral(ip),
                            group.name().value(), network(resource.kind()), resets(resource.kind()),
                            owner.epoch(), stopping)));
                }
            }
        });
        return held;
    }

    private static Optional<String> network(ResourceKind kind) {
        return kind instanceof ResourceKind.Address address
                ? Optional.of(address.ip() + "/" + address.prefixLength())
                : Optional.empty();
    }

    private static boolean resets(ResourceKind kind) {
        return switch (kind) {
            case ResourceKind.Address address -> address.clients().resets();
            case ResourceKind.Ipv6Tunnel tunnel -> tunnel.resets();
            case ResourceKind.NetworkName _,Replicated _,ResourceKind.Program _ -> false;
        };
    }

    boolean isIpv4() {
        return address instanceof Inet4Address;
    }

    boolean sharesNetworkWith(InetAddress host) {
        return network.filter(its -> Networks.contains(its, host.getHostAddress())).isPresent();
    }
}
