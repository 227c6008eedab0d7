package io.fci.guard.protocol;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The routes of one virtual IP.
///
/// @param source whether connections through the address's interface use it as their source
/// @param exempt hosts that must stay reachable by the node's own routes
public record RouteSet(InetAddress address, List<Item> routes, boolean source, List<InetAddress> exempt) {
    /// @param metric unsigned; 0 for the kernel's default
    /// @param table unsigned; 0 for the main table
    public record Item(InetAddress destination, int prefix, Optional<InetAddress> gateway,
            Optional<String> interfaceName, int metric, int table, boolean source) {
        public Item {
            if (prefix < 0 || prefix > destination.getAddress().length * 8) {
                throw new IllegalArgumentException("a route to " + destination.getHostAddress() + "/" + prefix);
            }
        }
    }

    public RouteSet {
        routes = List.copyOf(routes);
        exempt = List.copyOf(exempt);
        if (routes.stream().flatMap(route -> Stream.concat(Stream.of(route.destination()), route.gateway().stream()))
                .anyMatch(other -> other.getAddress().length != address.getAddress().length)) {
            throw new IllegalArgumentException("a route of " + address.getHostAddress() + " has another IP version");
        }
    }

    void write(Packer out) {
        out.bytes(address.getAddress())
                .list(routes, (p, route) -> p.bytes(route.destination().getAddress()).i32(route.prefix())
                        .list(route.gateway().stream().toList(), (q, gateway) -> q.bytes(gateway.getAddress()))
                        .text(route.interfaceName()).i32(route.metric()).i32(route.table()).flag(route.source()))
                .flag(source).list(exempt, (p, host) -> p.bytes(host.getAddress()));
    }

    static RouteSet read(Unpacker in) throws WireException {
        return new RouteSet(GuardCodec.address(in),
                in.list(each -> new Item(GuardCodec.address(each), each.i32(),
                        each.list(GuardCodec::address).stream().findFirst(), each.optionalText(), each.i32(),
                        each.i32(), each.flag())),
                in.flag(), in.list(GuardCodec::address));
    }
}
