package io.fci.guard.host;

import io.fci.guard.linux.Link;
import io.fci.guard.linux.LocalAddress;
import io.fci.guard.linux.LocalAddresses;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.Wire;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Asks the machines on a link who has an address.
final class AddressSearch {
    private static final long IDLE_NANOS = 10_000_000_000L;

    private record Family(int linkIndex, boolean ipv4) {}

    private final RouteNetlink netlink;
    private final LocalAddresses here;
    private final Map<Family, Wire> wires = new ConcurrentHashMap<>();

    AddressSearch(RouteNetlink netlink, LocalAddresses here) {
        this.netlink = netlink;
        this.here = here;
    }

    /// Is refused with the hardware address of whoever has it.
    ///
    /// @param links all of this machine, whose own questions are no claim
    void requireFree(Link link, List<Link> links, InetAddress address, int millis)
            throws IOException, RefusedException {
        if (!link.speaksArp()) {
            return;
        }
        var claimant = wire(link, address).claimant(link.hardwareAddress(), hardware(links), address, millis)
                .map(Link::mac);
        if (claimant.isPresent()) {
            var mac = claimant.get();
            throw new RefusedException(HandsReason.ADDRESS_IN_USE, "address " + address.getHostAddress()
                    + " is in use by the machine with MAC address " + mac + " on " + link.name()
                    + "; remove it there or choose another address (if that is a router with proxy ARP, set"
                    + " conflict_check: false)",
                    Map.of("address", address.getHostAddress(), "mac", mac, "interface", link.name()));
        }
    }

    /// Not as [#requireFree] asks: the address comes online somewhere at this moment, and another system that is about to have it would
    /// take that for a claim. What the kernel remembers is read first, as the answer corrects it.
    HandsAnswer.Seen look(Link link, InetAddress address, int millis) throws IOException {
        if (!here.of(address).isEmpty()) {
            return new HandsAnswer.Seen(Optional.of(link.mac()), Optional.empty());
        }
        var remembered = netlink.neighbour(link.index(), address).map(Link::mac);
        // A host with arp_ignore=2 or a strict rp_filter answers only a sender in its own network.
        var asker = here.own().stream().filter(local -> local.linkIndex() == link.index())
                .sorted(Comparator.comparing(local -> !local.networkHas(address)))
                .map(LocalAddress::address).filter(local -> local.getClass() == address.getClass()).findFirst();
        return new HandsAnswer.Seen(link.speaksArp() && asker.isPresent()
                ? wire(link, address).holder(link.hardwareAddress(), hardware(netlink.links()), address, asker.get(),
                        millis).map(Link::mac)
                : Optional.empty(), remembered);
    }

    private static List<byte[]> hardware(List<Link> links) {
        return links.stream().filter(Link::speaksArp).map(Link::hardwareAddress).toList();
    }

    private Wire wire(Link link, InetAddress address) {
        return wires.computeIfAbsent(new Family(link.index(), address instanceof Inet4Address),
                its -> new Wire(its.linkIndex(), its.ipv4()));
    }

    /// Gives up what was kept for the next question and waited for it in vain.
    void rest() {
        wires.values().forEach(wire -> wire.rest(IDLE_NANOS));
    }
}
