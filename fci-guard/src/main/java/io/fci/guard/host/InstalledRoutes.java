package io.fci.guard.host;

import io.fci.guard.linux.GroupRouteNetlink;
import io.fci.guard.linux.Route;
import io.fci.guard.linux.RouteSnapshots;
import io.fci.guard.protocol.HandsReason;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The routes that this guard has added, and the addresses that need each of them. A teardown waits for this object's
/// lock, so nothing lists the routing tables under it.
final class InstalledRoutes {
    private final GroupRouteNetlink kernel;
    private final Map<Route.Key, Shared> routes = new HashMap<>();

    private static final class Shared {
        private final Set<InetAddress> users = new HashSet<>();
        private Route route;
        private boolean present;

        Shared(Route route) {
            this.route = route;
        }
    }

    InstalledRoutes() throws IOException {
        kernel = new GroupRouteNetlink();
    }

    /// Deletes the routes of an earlier guard. Call it before any other method.
    void deleteLeftovers() throws IOException {
        for (var route : kernel.list(Route::belongsToGroup, 4 * RouteSnapshots.MAX_ROUTES)) {
            kernel.delete(route);
        }
    }

    /// Notes which routes are missing from a listing, and deletes those that were changed. That also separates a route
    /// of the node that IPv6 has merged with one of ours.
    synchronized void compare(List<Route> listing) throws IOException {
        var listed = listing.stream().filter(Route::belongsToGroup)
                .collect(Collectors.toMap(Route::key, route -> route, (first, _) -> first));
        for (var shared : routes.values()) {
            var found = listed.get(shared.route.key());
            shared.present = found != null && found.hasPathOf(shared.route);
            if (found != null && !shared.present) {
                kernel.delete(shared.route);
            }
        }
    }

    /// The lock orders this with a teardown: either the step is refused here, or the teardown sees the route.
    ///
    /// @return whether the address had the route before, and it had to be restored
    synchronized boolean add(InetAddress user, Route route, Authorizer authorizer)
            throws IOException, RefusedException {
        return authorizer.call(() -> {
            var shared = reserve(user, route);
            boolean lost = !shared.present && shared.users.contains(user);
            if (!shared.route.equals(route)) {
                kernel.delete(shared.route);
                shared.route = route;
                shared.present = false;
            }
            // Before the request, which may take effect even if it times out.
            shared.users.add(user);
            if (!shared.present) {
                kernel.add(route);
                shared.present = true;
            }
            return lost;
        });
    }

    private Shared reserve(InetAddress user, Route route) throws RefusedException {
        if (routes.size() >= RouteSnapshots.MAX_GROUP_ROUTES && !routes.containsKey(route.key())) {
            throw new RefusedException(HandsReason.INVALID, "the virtual IPs on this node need more than "
                    + RouteSnapshots.MAX_GROUP_ROUTES + " routes, including the copies for 'source'");
        }
        var shared = routes.computeIfAbsent(route.key(), _ -> new Shared(route));
        var other = shared.users.stream().filter(each -> !each.equals(user)).findAny();
        if (!shared.route.equals(route) && other.isPresent() && !RoutePlan.isExemption(route)) {
            throw new RefusedException(HandsReason.INVALID, "virtual IP " + other.get().getHostAddress()
                    + " already has a different route to " + route + " on this node");
        }
        return shared;
    }

    synchronized boolean hasRoomFor(Set<Route.Key> keys) {
        long missing = keys.stream().filter(key -> !routes.containsKey(key)).count();
        return routes.size() + missing <= RouteSnapshots.MAX_GROUP_ROUTES;
    }

    /// Releases the other routes of an address, its exemptions last.
    synchronized void retain(InetAddress user, Set<Route.Key> keys) throws IOException {
        for (var shared : routes.values().stream()
                .filter(each -> each.users.contains(user) && !keys.contains(each.route.key()))
                .sorted(Comparator.comparing(each -> RoutePlan.isExemption(each.route))).toList()) {
            if (shared.users.size() == 1) {
                kernel.delete(shared.route);
                routes.remove(shared.route.key());
            }
            shared.users.remove(user);
        }
    }
}
