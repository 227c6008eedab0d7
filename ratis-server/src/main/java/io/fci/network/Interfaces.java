package io.fci.network;

import io.fci.core.state.Networks;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The networks that this machine's interfaces are in. One that is down is in none. For one thread at a time.
public final class Interfaces {
    private final boolean loopback;
    /// Java lists an interface only while it has an address. One that was listed says later, too, whether it works.
    private final Map<String, NetworkInterface> known = new HashMap<>();

    /// @param loopback of a loopback demonstration, for which nothing else counts
    public Interfaces(boolean loopback) {
        this.loopback = loopback;
    }

    static List<String> networks(boolean loopback) {
        return new Interfaces(loopback).working().values().stream().flatMap(Set::stream).distinct().sorted().toList();
    }

    /// By the name of each interface that works, the networks that it is in, in text form, "10.77.0.0/24". Addresses of groups (/32 and
    /// /128), link-local ones and, unless the node is a loopback demonstration, loopback do not count.
    public Map<String, Set<String>> working() {
        var listed = listed();
        known.putAll(listed);
        known.values().removeIf(each -> !isUp(each));
        var networks = new HashMap<String, Set<String>>();
        known.keySet().forEach(name -> networks.put(name,
                Optional.ofNullable(listed.get(name)).map(this::networks).orElse(Set.of())));
        return networks;
    }

    private static Map<String, NetworkInterface> listed() {
        try {
            return NetworkInterface.networkInterfaces()
                    .collect(Collectors.toMap(NetworkInterface::getName, each -> each));
        } catch (SocketException e) {
            throw new IllegalStateException("the interfaces of this machine cannot be read", e);
        }
    }

    private Set<String> networks(NetworkInterface of) {
        return of.getInterfaceAddresses().stream()
                .filter(a -> counts(a, loopback))
                .map(a -> Networks.of(a.getAddress().getAddress(), a.getNetworkPrefixLength()))
                .collect(Collectors.toSet());
    }

    /// Those that groups may have addresses in. Never none, which would mean that nothing is known: a machine that has none says its own
    /// address.
    ///
    /// @param all networks of this machine
    /// @param internal those of them that are not for groups
    public static List<String> forGroups(Collection<String> all, List<String> internal, InetAddress self) {
        var networks = all.stream()
                .filter(network -> internal.stream().noneMatch(other -> Networks.same(network, other))).toList();
        return networks.isEmpty()
                ? List.of(Networks.of(self.getAddress(), self.getAddress().length * 8))
                : networks;
    }

    private static boolean isUp(NetworkInterface each) {
        try {
            return each.isUp();
        } catch (SocketException e) {
            return false; // It was removed a moment ago.
        }
    }

    private static boolean counts(InterfaceAddress address, boolean loopback) {
        var ip = address.getAddress();
        return address.getNetworkPrefixLength() < ip.getAddress().length * 8 && !ip.isLinkLocalAddress()
                && ip.isLoopbackAddress() == loopback;
    }
}
