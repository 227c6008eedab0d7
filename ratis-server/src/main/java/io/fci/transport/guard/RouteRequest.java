package io.fci.transport.guard;

import io.fci.guard.protocol.RouteSet;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the routes of a virtual IP for the guard. [RouteSet] describes the values.
public final class RouteRequest {
    private final InetAddress address;
    private final boolean source;
    private final List<InetAddress> exempt;
    private final List<RouteSet.Item> routes = new ArrayList<>();

    public RouteRequest(InetAddress address, boolean source, List<InetAddress> exempt) {
        this.address = address;
        this.source = source;
        this.exempt = exempt;
    }

    /// @param destination "network/length"
    public void add(String destination, Optional<String> gateway, Optional<String> interfaceName, long metric,
            long table, boolean fromAddress) {
        int slash = destination.indexOf('/');
        routes.add(new RouteSet.Item(InetAddress.ofLiteral(destination.substring(0, slash)),
                Integer.parseInt(destination.substring(slash + 1)), gateway.map(InetAddress::ofLiteral), interfaceName,
                (int) metric, (int) table, fromAddress));
    }

    RouteSet wire() {
        return new RouteSet(address, routes, source, exempt);
    }
}
