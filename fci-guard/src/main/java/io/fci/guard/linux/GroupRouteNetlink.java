package io.fci.guard.linux;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Adds and deletes the routes of groups, IPv4 and IPv6. It cannot change any other route: it adds only under a key
/// that is free, and deletes only with the groups' protocol number. For one thread at a time.
public final class GroupRouteNetlink {
    private static final int NLM_F_CREATE_EXCL = 0x400 | 0x200;

    private final Netlink netlink = Netlink.open(RoutingTables.NETLINK_ROUTE);

    public GroupRouteNetlink() throws SystemCallException {
        netlink.explainErrors();
    }

    /// The matching routes of both IP versions and all tables. Fails if there are more than `limit`.
    public List<Route> list(Predicate<Route> wanted, int limit) throws IOException {
        var routes = new ArrayList<Route>();
        netlink.dump("reading routes", RoutingTables.RTM_GETROUTE, new byte[12], RoutingTables.RTM_NEWROUTE,
                (message, at) -> {
                    if (routes.size() <= limit) {
                        Route.read(message, at).filter(wanted).ifPresent(routes::add);
                    }
                }, routes::clear);
        if (routes.size() > limit) {
            throw tooMany(limit);
        }
        return routes;
    }

    static IOException tooMany(int limit) {
        return new IOException("this node has more than " + limit + " routes, too many to add those of a group");
    }

    public void add(Route route) throws SystemCallException {
        netlink.begin(RoutingTables.RTM_NEWROUTE, Netlink.REQUEST_ACK | NLM_F_CREATE_EXCL).put(route.body());
        netlink.acknowledged("cannot add the route to " + route);
    }

    /// A route that is already gone is a success.
    public void delete(Route route) throws SystemCallException {
        netlink.begin(RoutingTables.RTM_DELROUTE, Netlink.REQUEST_ACK).put(route.groupSelector().body());
        try {
            netlink.acknowledged("cannot delete the route to " + route);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ESRCH) {
                throw e;
            }
        }
    }
}
