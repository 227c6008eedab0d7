package io.fci.guard.host;

import io.fci.guard.host.HostAddresses.Target;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Route;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.RouteSnapshots;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.RouteSet;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The routes that move with virtual IPs. Nothing is watched until an address has some. Safe for use by any thread;
/// a removal does not wait for [#set].
final class GroupRoutes {
    /// Completed by 16 bits of the address, so that each address in a foreign subnet has its own route to it.
    private static final int SUBNET_METRIC = 0x0fc2_0000;
    private static final long TENTATIVE_NANOS = 1_000_000_000;
    private static final long DEBOUNCE_NANOS = 100_000_000;
    private static final int IDLE_MILLIS = 1_000;

    private final InstalledRoutes installed = new InstalledRoutes();
    /// The addresses that have routes, with the keys that their [RoutePlan] leaves to the node.
    private final Map<InetAddress, Set<Route.Key>> yielded = new ConcurrentHashMap<>();
    private final RouteNetlink netlink;
    private final Path marker;
    private final Log log;
    private Optional<RouteSnapshots> snapshots = Optional.empty();
    private volatile Consumer<InetAddress> listener = _ -> {};

    /// @param marker a file that tells the launcher to delete routes if this guard dies
    GroupRoutes(RouteNetlink netlink, Path marker, Log log) throws IOException {
        this.netlink = netlink;
        this.marker = marker;
        this.log = log;
        try {
            // Also without the marker: the run directory may have been cleared.
            installed.deleteLeftovers();
            Files.deleteIfExists(marker);
        } catch (IOException e) {
            log.warn("Cannot delete the routes that the previous guard may have left", "error", e.getMessage());
        }
    }

    void onChange(Consumer<InetAddress> affected) {
        listener = affected;
    }

    /// See [Addresses#setRoutes].
    synchronized boolean set(Target target, RouteSet wanted, Authorizer authorizer)
            throws IOException, RefusedException {
        boolean first = !yielded.containsKey(wanted.address());
        try {
            var routes = plan(target, wanted);
            var keys = routes.stream().map(Route::key).collect(Collectors.toSet());
            if (!installed.hasRoomFor(keys)) {
                // Otherwise obsolete routes go last, so that traffic has a route at all times.
                installed.retain(wanted.address(), keys);
            }
            boolean restored = false;
            for (var route : routes) {
                restored |= add(wanted.address(), route, authorizer);
            }
            installed.retain(wanted.address(), keys);
            return first || !restored;
        } catch (IOException | RefusedException e) {
            if (first) {
                remove(wanted.address());
            }
            throw e;
        }
    }

    private List<Route> plan(Target target, RouteSet wanted) throws IOException, RefusedException {
        var tables = snapshots();
        installed.compare(tables.current());
        var keys = yielded.computeIfAbsent(wanted.address(), _ -> new HashSet<>());
        if (keys.size() > RouteSnapshots.MAX_ROUTES) {
            keys.clear();
        }
        var plan = new RoutePlan(tables.current().stream().filter(route -> !route.belongsToGroup()).toList(), keys,
                wanted.exempt());
        return plan.build(configured(target, wanted),
                wanted.source() ? plan.sourceCopies(wanted.address(), target.linkIndex()) : List.of());
    }

    private List<Route> configured(Target target, RouteSet wanted) throws IOException {
        var address = wanted.address();
        var routes = new ArrayList<Route>();
        boolean named = wanted.routes().stream().anyMatch(item -> item.interfaceName().isPresent());
        var links = new InterfaceChoice(named ? netlink.links() : List.of(), List.of());
        for (var item : wanted.routes()) {
            int link = item.interfaceName().isPresent()
                    ? index(links, item.interfaceName().get())
                    : target.linkIndex();
            boolean source = item.source() || (wanted.source() && link == target.linkIndex());
            routes.add(Route.unicast(Route.Key.of(item.table(), item.destination(), item.prefix(), item.metric()), link,
                    item.gateway()).withSource(source ? Optional.of(address) : Optional.empty()));
        }
        // The kernel accepts a gateway in a foreign subnet only if a route to it applies to every source.
        target.neighbours().ifPresent(prefix -> routes.add(Route
                .unicast(Route.Key.of(0, address, prefix, SUBNET_METRIC | (address.hashCode() & 0xffff)),
                        target.linkIndex(), Optional.empty())
                .withSource(Optional.of(address))));
        return routes;
    }

    /// NO_INTERFACE is reserved for the address's own interface, whose loss the daemon handles differently.
    private static int index(InterfaceChoice links, String name) throws IOException {
        try {
            return links.called(name).index();
        } catch (RefusedException e) {
            throw new IOException("cannot add a route: " + e.getMessage(), e);
        }
    }

    /// A new IPv6 address is no valid source until a kernel worker has run, even without duplicate address detection.
    private boolean add(InetAddress address, Route route, Authorizer authorizer)
            throws IOException, RefusedException {
        long begin = BootClock.now();
        while (true) {
            try {
                return installed.add(address, route, authorizer);
            } catch (SystemCallException e) {
                long waited = BootClock.now() - begin;
                if (e.errno() != SystemCallException.EINVAL || !(address instanceof Inet6Address)
                        || route.source().isEmpty() || waited > TENTATIVE_NANOS) {
                    throw e;
                }
                LockSupport.parkNanos(1_000_000 + waited / 4);
            }
        }
    }

    void remove(InetAddress address) throws IOException {
        if (yielded.containsKey(address)) {
            installed.retain(address, Set.of());
            yielded.remove(address);
        }
    }

    void removeAll() throws IOException {
        for (var address : yielded.keySet()) {
            remove(address);
        }
    }

    private RouteSnapshots snapshots() throws IOException {
        if (snapshots.isEmpty()) {
            Files.write(marker, new byte[0]);
            var tables = new RouteSnapshots();
            snapshots = Optional.of(tables);
            Thread.ofPlatform().daemon().name("group routes").start(() -> watch(tables));
        }
        return snapshots.orElseThrow();
    }

    private void watch(RouteSnapshots tables) {
        long known = 0;
        while (true) {
            try {
                long version = tables.awaitChange(known, IDLE_MILLIS);
                if (version != known) {
                    known = version;
                    yielded.keySet().forEach(listener);
                }
                LockSupport.parkNanos(DEBOUNCE_NANOS);
            } catch (IOException e) {
                log.warn("Cannot watch the routes of virtual IPs", "error", e.getMessage());
                LockSupport.parkNanos(10 * DEBOUNCE_NANOS);
            }
        }
    }
}
