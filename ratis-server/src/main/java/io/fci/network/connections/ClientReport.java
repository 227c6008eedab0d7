package io.fci.network.connections;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses the neighbours and connections that this node reports to the others. Each report replaces the previous
/// one, so the clients of an address stay in it after the address has left: the next owner reads them only when it
/// starts the address. For one thread.
final class ClientReport {
    /// The next owner sends a broadcast for each.
    static final int MAX_NEIGHBOURS = 500;
    /// For so long the clients of an address that has left are still collected, and take precedence.
    static final long HANDOVER_NANOS = Duration.ofSeconds(5).toNanos();
    /// The next owner may have to check a file system before it starts the address.
    static final long RETENTION_NANOS = Duration.ofMinutes(10).toNanos();

    private final Map<InetAddress, LastHeld> tracked = new LinkedHashMap<>();
    private Set<ClientConnection> previous = Set.of();
    private List<HeldAddress> leaving = List.of();
    private List<HeldAddress> staying = List.of();
    private List<Object> previousInputs = List.of();

    private record LastHeld(HeldAddress held, long nanos) {}

    /// @param startedElsewhere whether another node has an address online by now
    /// @return the addresses whose clients [#next] needs
    List<HeldAddress> track(List<HeldAddress> held, Predicate<InetAddress> startedElsewhere, long now) {
        held.forEach(each -> tracked.put(each.address(), new LastHeld(each, now)));
        tracked.values().removeIf(last -> now - last.nanos() > RETENTION_NANOS
                || (now - last.nanos() > HANDOVER_NANOS && startedElsewhere.test(last.held().address())));
        staying = held.stream().filter(each -> !each.stopping()).toList();
        var online = addresses(staying);
        leaving = tracked.values().stream().filter(last -> now - last.nanos() <= HANDOVER_NANOS).map(LastHeld::held)
                .filter(each -> !online.contains(each.address())).toList();
        return Stream.concat(leaving.stream(), staying.stream()).toList();
    }

    /// @param hosts neighbours of this machine, the most important first
    Set<ClientConnection> next(List<ClientConnection> connections, List<InetAddress> routers, List<InetAddress> hosts) {
        // On an idle node nothing changes, and pairing every address with every neighbour is slow.
        List<Object> inputs = List.of(leaving, staying, List.copyOf(tracked.keySet()), List.copyOf(connections),
                List.copyOf(routers), List.copyOf(hosts));
        if (inputs.equals(previousInputs)) {
            return previous;
        }
        previousInputs = inputs;
        var moving = addresses(leaving);
        var online = addresses(staying);
        var candidates = new LinkedHashSet<>(neighbours(leaving, routers, hosts));
        Stream.concat(connections.stream(), previous.stream()).filter(each -> moving.contains(each.address()))
                .forEach(candidates::add);
        candidates.addAll(neighbours(staying, routers, hosts));
        candidates.addAll(connections);
        previous.stream().filter(each -> tracked.containsKey(each.address()) && !online.contains(each.address()))
                .forEach(candidates::add);
        // Neighbours first: a router with an outdated MAC address cuts off every client behind it.
        previous = Stream.concat(candidates.stream().filter(ClientConnection::isOnlyMachine).limit(MAX_NEIGHBOURS),
                candidates.stream().filter(each -> !each.isOnlyMachine())).limit(Telling.MOST_CONNECTIONS)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        return previous;
    }

    /// Hosts outside an address's own prefix come last: the prefix may be longer than the link's.
    private static List<ClientConnection> neighbours(List<HeldAddress> addresses, List<InetAddress> routers,
            List<InetAddress> hosts) {
        var others = pairs(addresses, hosts).limit(4L * MAX_NEIGHBOURS)
                .collect(Collectors.partitioningBy(pair -> pair.getKey().sharesNetworkWith(pair.getValue())));
        return Stream.concat(pairs(addresses, routers), Stream.of(true, false).map(others::get).flatMap(List::stream))
                .map(pair -> ClientConnection.machine(pair.getKey().address(), pair.getValue())).distinct()
                .limit(MAX_NEIGHBOURS).toList();
    }

    private static Stream<Map.Entry<HeldAddress, InetAddress>> pairs(List<HeldAddress> addresses,
            List<InetAddress> hosts) {
        return hosts.stream().flatMap(host -> addresses.stream()
                .filter(held -> held.network().isPresent() && held.isIpv4() == (host instanceof Inet4Address)
                        && !held.address().equals(host))
                .map(held -> Map.entry(held, host)));
    }

    private static Set<InetAddress> addresses(List<HeldAddress> held) {
        return held.stream().map(HeldAddress::address).collect(Collectors.toSet());
    }
}
