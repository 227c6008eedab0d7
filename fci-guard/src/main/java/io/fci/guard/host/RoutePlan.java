package io.fci.guard.host;

import io.fci.guard.linux.Route;
import io.fci.guard.linux.Route.Key;
import io.fci.guard.protocol.HandsReason;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which kernel routes give one address its routes, next to the node's own. Does no I/O.
///
/// No planned route shares its key with one of the node. IPv6 would merge the two into a multipath route. IPv4 would
/// choose between two default routes by the ARP cache, and `ip route replace` would hit the wrong one. To take
/// precedence, a route gets the next lower metric or, failing that, is split into the two halves of its destination.
final class RoutePlan {
    /// The order in which the kernel tries routes.
    private static final Comparator<Route> PRECEDENCE = Comparator.comparing(Route::key,
            Comparator.comparingInt(Key::prefix).reversed().thenComparing(Key::metric, Integer::compareUnsigned));
    /// High, so that a host route which the node adds later wins over an exemption.
    private static final int EXEMPTION_METRIC = 0x0fc3_0000;

    private final List<Route> own;
    /// The keys of the node's routes and the planned ones, by destination.
    private final Map<Key, List<Key>> used;
    /// Keys of routes without a live next hop. They are taken, but hide no other route.
    private final Set<Key> dead;
    private final Set<Key> yielded;
    private final List<InetAddress> exempt;
    private final List<Route> planned = new ArrayList<>();

    /// @param own the node's routes
    /// @param yielded keys that were left to the node, to which this plan adds. They stay free while the node's route
    ///        is missing, as after a link flap, because the node could not add it again otherwise
    RoutePlan(List<Route> own, Set<Key> yielded, List<InetAddress> exempt) {
        this.own = own.stream().flatMap(route -> route.usable().stream()).sorted(PRECEDENCE).toList();
        this.used = own.stream().map(Route::key)
                .collect(Collectors.groupingBy(key -> key.withMetric(0), LinkedHashMap::new,
                        Collectors.toCollection(ArrayList::new)));
        this.dead = own.stream().filter(route -> route.usable().isEmpty()).map(Route::key)
                .collect(Collectors.toCollection(HashSet::new));
        this.own.forEach(route -> dead.remove(route.key()));
        this.yielded = yielded;
        this.exempt = exempt;
    }

    static boolean isExemption(Route route) {
        return route.key().metric() == EXEMPTION_METRIC;
    }

    /// Copies of the main table's effective routes through an interface, with another source address.
    List<Route> sourceCopies(InetAddress source, int linkIndex) {
        var effective = new LinkedHashMap<Key, Route>();
        own.forEach(route -> effective.putIfAbsent(route.key().withMetric(0), route));
        return effective.values().stream().filter(route -> {
            var destination = route.key().destination();
            return route.key().table() == Route.MAIN_TABLE && route.leavesOnlyThrough(linkIndex)
                    && destination.getAddress().length == source.getAddress().length
                    && !destination.isLinkLocalAddress() && !isExempt(route.key());
        }).map(route -> route.withSource(Optional.of(source))).toList();
    }

    /// The routes in the order in which to add them: exemptions first, and a gateway's network before the gateway.
    List<Route> build(List<Route> configured, List<Route> copies) throws RefusedException {
        var needed = copies.stream().filter(copy -> configured.stream().noneMatch(
                route -> route.key().withMetric(0).equals(copy.key().withMetric(0))
                        && PRECEDENCE.compare(route, copy) <= 0));
        for (var route : Stream.concat(configured.stream(), needed).sorted(PRECEDENCE).toList()) {
            if (isExempt(route.key())) {
                throw new RefusedException(HandsReason.INVALID, "the route to " + route
                        + " would divert the traffic to a cluster node or fencing device");
            }
            if (!place(route, preferredKey(route.key(), configured)) && configured.contains(route)) {
                throw new RefusedException(HandsReason.INVALID, "this node has its own route to " + route
                        + " with the lowest metric; give that route a higher metric");
            }
        }
        return Stream.concat(exempt.stream().distinct().flatMap(this::exemptions),
                planned.stream().sorted(Comparator.comparing(Route::hasGateway))).toList();
    }

    /// A node without a default route may be about to get one, by DHCP for example, and needs the usual key for it.
    private Key preferredKey(Key key, List<Route> configured) {
        boolean onlyDefault = key.equals(Key.of(0, key.destination(), 0, 0)) && rivals(key).isEmpty()
                && configured.stream().filter(each -> each.key().withMetric(key.metric()).equals(key)).count() == 1;
        return onlyDefault ? key.withMetric(key.metric() + 1) : key;
    }

    private boolean isExempt(Key key) {
        return key.isHost() && exempt.contains(key.destination());
    }

    /// @return false for a host route that cannot take precedence
    private boolean place(Route route, Key key) {
        if (take(route, key) || (!key.hasLowestMetric() && take(route, key.withMetric(key.metric() - 1)))) {
            return true;
        }
        if (rivals(key).stream().filter(other -> !dead.contains(other))
                .anyMatch(other -> Integer.compareUnsigned(other.metric(), key.metric()) < 0)) {
            // A better route hides it. It is planned again when that one goes.
            return true;
        }
        if (key.isHost()) {
            return false;
        }
        key.halves().stream().filter(half -> rivals(half).isEmpty() && !isExempt(half))
                .forEach(half -> place(route, half));
        return true;
    }

    private boolean take(Route route, Key key) {
        if (rivals(key).contains(key) || yielded.contains(key)) {
            yielded.add(key);
            return false;
        }
        rivals(key).add(key);
        planned.add(route.forGroup(key));
        return true;
    }

    private List<Key> rivals(Key key) {
        return used.computeIfAbsent(key.withMetric(0), _ -> new ArrayList<>());
    }

    /// For each table in which a planned route would capture the host, a host route that does what the table did.
    private Stream<Route> exemptions(InetAddress host) {
        return planned.stream().filter(route -> route.key().covers(host)).flatMap(route -> {
            int table = route.key().table();
            var key = new Key(table, host, host.getAddress().length * 8, 0, EXEMPTION_METRIC);
            var before = own.stream().filter(each -> each.key().table() == table && each.key().covers(host))
                    .findFirst();
            return before.isEmpty()
                    ? Stream.of(Route.throwing(key))
                    : before.filter(each -> PRECEDENCE.compare(route, each) < 0).map(each -> each.forGroup(key))
                            .stream();
        }).distinct();
    }
}
