package io.fci.core.state;

import java.util.Optional;
import java.util.OptionalLong;

/// A route that moves with an address.
///
/// @param destination canonical: "192.0.2.0/24"; the default route is "0.0.0.0/0" or "::/0"
/// @param gateway empty: the destination is on the link
/// @param iface empty: that of the address
/// @param metric unsigned 32 bits; empty: the kernel's default
/// @param table unsigned 32 bits; empty: the main table
/// @param source connections along this route use the address as their source
public record AddressRoute(String destination, Optional<String> gateway, Optional<String> iface, OptionalLong metric,
        OptionalLong table, boolean source) {
    /// The kernel stores this for an IPv6 route with the metric 0.
    private static final long IPV6_DEFAULT_METRIC = 1_024;

    /// Equal for routes of which the kernel would use only one.
    String claim() {
        long given = metric.orElse(0);
        return "the route to " + destination + " with metric "
                + (given == 0 && destination.contains(":") ? IPV6_DEFAULT_METRIC : given)
                + (table.isPresent() ? " in table " + table.getAsLong() : "");
    }
}
