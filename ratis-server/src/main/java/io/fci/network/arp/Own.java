package io.fci.network.arp;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.Optional;

/// Where this machine has an address. What a person typed comes before a group's, which has no network.
record Own(String iface, int prefixLength) {
    static Optional<Own> of(InetAddress address) {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(each -> each.getInterfaceAddresses().stream().filter(a -> a.getAddress().equals(address))
                            .map(a -> new Own(each.getName(), a.getNetworkPrefixLength())))
                    .min(Comparator.comparingInt(Own::prefixLength));
        } catch (SocketException e) {
            return Optional.empty(); // An interface was removed a moment ago.
        }
    }
}
