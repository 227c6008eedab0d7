package io.fci.guard.linux;

import java.io.IOException;
import java.util.List;

/// The routes of both IP versions, listed again only after a change. Safe for use by any thread.
public final class RouteSnapshots {
    public static final int MAX_ROUTES = 10_000;
    /// In addition to the node's own. A teardown deletes them one by one, so this also bounds its duration.
    public static final int MAX_GROUP_ROUTES = 2_048;
    /// Links are included because the kernel does not report the IPv4 routes that go down with one.
    private static final int GROUPS = RouteNetlink.GROUP_LINKS | 0x40 | 0x400;
    /// Nor does it report those that go with a nexthop object.
    private static final long MAX_AGE_NANOS = 5_000_000_000L;

    private final GroupRouteNetlink requests = new GroupRouteNetlink();
    private final Netlink notifications = Netlink.open(RoutingTables.NETLINK_ROUTE);
    private List<Route> routes = List.of();
    private long version;
    private long listedVersion = -1;
    private long listedAt;

    public RouteSnapshots() throws SystemCallException {
        notifications.join(GROUPS);
    }

    public synchronized List<Route> current() throws IOException {
        if (version() != listedVersion || BootClock.now() - listedAt > MAX_AGE_NANOS) {
            var listed = requests.list(Route::dependsOnDestinationOnly, MAX_ROUTES + MAX_GROUP_ROUTES);
            if (listed.stream().filter(route -> !route.belongsToGroup()).count() > MAX_ROUTES) {
                throw GroupRouteNetlink.tooMany(MAX_ROUTES);
            }
            routes = List.copyOf(listed);
            listedVersion = version;
            listedAt = BootClock.now();
        }
        return routes;
    }

    /// Waits up to `millis` for a version other than `known`, and returns the present one.
    public long awaitChange(long known, int millis) throws SystemCallException {
        if (version() == known) {
            notifications.awaitNews(millis);
        }
        return version();
    }

    private synchronized long version() throws SystemCallException {
        try {
            notifications.news((message, at) -> {
                boolean link = message.getShort(at + 4) < RoutingTables.RTM_NEWROUTE;
                if (link || Route.read(message, at).isPresent()) {
                    version++;
                }
            });
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ENOBUFS) {
                throw e;
            }
            version++;
        }
        return version;
    }
}
