package io.fci.core.state;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The routing that moves with an address.
///
/// @param source the owner's outgoing connections through the address's interface use it as their source
public record AddressRouting(List<AddressRoute> routes, boolean source) {
    public static final AddressRouting NONE = new AddressRouting(List.of(), false);
    public static final int MAX_ROUTES = 32;

    public AddressRouting {
        routes = List.copyOf(routes);
    }

    /// What the addresses of a group occupy in their owner's routing tables. No node can hold one of these twice.
    public static List<String> claims(GroupSpec spec) {
        return spec.resources().stream().flatMap(resource -> resource.kind() instanceof ResourceKind.Address address
                ? claims(address).stream()
                : Stream.empty()).toList();
    }

    static List<String> claims(ResourceKind.Address address) {
        var claims = new ArrayList<String>();
        address.routing().routes().forEach(route -> claims.add(route.claim()));
        if (address.routing().source() && Networks.isLiteral(address.ip())) {
            var source = "the IPv" + (address instanceof ResourceKind.IpAddress ? 4 : 6) + " source address of ";
            Stream.concat(Stream.of(Networks.of(Networks.bytes(address.ip()), address.prefixLength())),
                    address.iface().stream()).distinct().forEach(link -> claims.add(source + link));
        }
        return claims;
    }
}
