package io.fci.guard.host;

import io.fci.guard.linux.Link;
import io.fci.guard.linux.NfTables;
import io.fci.guard.linux.NfTables.Change;
import io.fci.guard.linux.NfTables.Family;
import io.fci.guard.linux.NfTables.Place;
import io.fci.guard.linux.SystemCallException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The gate as nftables has it.
///
/// Two tables, because one hook does not see everything. The one of family inet holds back what comes for and leaves from
/// a group address, whatever interface it takes; before address translation on the way in and after it on the way out,
/// so that an address that is translated to a container's is held back too. The one of family netdev sees frames as they
/// leave an interface: the kernel's answers to ARP, and raw frames, which the hooks of ARP and IP never see. Neighbour
/// advertisements need no rule of their own: they have the address they advertise as their source.
///
/// The kernel's own IPv6 tunnels, where their module is loaded, answer each packet of a tunnel that they do not know with "port
/// unreachable": also those that a process of ours carries (protocol 41). That answer does not leave.
///
/// Only the source is looked at on the way out and only the destination on the way in, so a node whose gate is closed can
/// still talk to the next owner of an address.
///
/// Each chain tests the lease before any address, so an open gate costs a packet one lookup per hook. Only the rules
/// for renewals come earlier, because they apply while the gate is open.
///
/// Probe ports on the node's own addresses are covered too, because the kernel accepts connections for a listener that
/// hangs. Their packets are dropped: a reset would need a kernel module without which the whole table fails to load.
final class GateRules {
    private static final String TABLE = "fci_gate";
    private static final Place FILTER = Place.table(Family.INET, TABLE);
    private static final Place FRAMES = Place.table(Family.NETDEV, TABLE);

    /// What the rules ask is whether the one element is there. So what they look it up by is the same of every packet.
    private static final String LEASED = "meta mark & 0x0";
    private static final byte[] KEY = new byte[4];
    private static final Place IN_FILTER = Place.set(Family.INET, TABLE, "lease");
    private static final Place IN_FRAMES = Place.set(Family.NETDEV, TABLE, "lease");

    // Made once, as they may be used with every renewal of the lease.
    private static final List<Change> RENEW = leases(true).flatMap(GateRules::replace).toList();
    private static final List<Change> RENEW_FILTER = leases(false).flatMap(GateRules::replace).toList();

    private GateRules() {}

    /// Where the table of frames sees them.
    enum Hook {
        EGRESS("""
                meta protocol arp arp saddr ip @vips4 counter drop
                meta protocol ip ip saddr @vips4 counter drop
                meta protocol ip6 ip6 saddr @vips6 counter drop
                """),
        /// For kernels before 5.16. The kernel cannot answer a request that it has not received, and the table of
        /// packets holds back neighbour advertisements.
        INGRESS("meta protocol arp arp operation request arp daddr ip @vips4 counter drop");

        private final String rules;

        Hook(String rules) {
            this.rules = rules;
        }

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The table of packets, closed, in place of whatever was there under its name.
    ///
    /// @param probes the probe ports on addresses of the node
    /// @param times what a [GateRenewal] may prolong it by; none: nothing prolongs it but a change
    static String filter(Collection<InetAddress> covered, Collection<InetSocketAddress> probes, GateTimes times) {
        return """
                add table inet fci_gate
                delete table inet fci_gate
                table inet fci_gate {
                    %s
                    set lease { type mark; flags dynamic,timeout; }
                    %s
                    chain arriving {
                        type filter hook prerouting priority -300; policy accept;
                        ip daddr %s ip protocol %s drop
                        %s @lease accept
                        ip daddr @vips4 counter drop
                        ip6 daddr @vips6 counter drop
                        ip daddr . tcp dport @probes4 counter drop
                        ip6 daddr . tcp dport @probes6 counter drop
                    }
                    chain leaving {
                        type filter hook postrouting priority 300; policy accept;
                        %s
                        %5$s @lease accept
                        ip saddr @vips4 counter drop
                        ip6 saddr @vips6 counter drop
                    }
                    chain answering {
                        type filter hook output priority 300; policy accept;
                        icmp type destination-unreachable icmp code port-unreachable @th,136,8 41 counter drop
                    }
                }
                """.formatted(sets(covered) + probeSets(probes), renewal(times), GateRenewal.SELF,
                GateRenewal.PROTOCOL, LEASED, toRenewal(times));
    }

    /// Where a [GateRenewal] is read. What has closed stays closed.
    private static String renewal(GateTimes times) {
        return times.isEmpty()
                ? ""
                : times.numbered((number, millis) -> "ip id %d update @lease { %s timeout %dms }%n"
                        .formatted(number, LEASED, millis)).collect(Collectors.joining("",
                                "chain renewal {%n%s != @lease drop%n".formatted(LEASED), "}"));
    }

    private static String toRenewal(GateTimes times) {
        return times.isEmpty()
                ? ""
                : "ip saddr %s ip protocol %d goto renewal".formatted(GateRenewal.SELF,
                        GateRenewal.PROTOCOL);
    }

    /// The table of frames, closed, and hooked to no link yet but the loopback, where it is renewed.
    static String frames(Collection<InetAddress> covered, GateTimes times, Hook hook) {
        return """
                add table netdev fci_gate
                delete table netdev fci_gate
                table netdev fci_gate {
                    %s
                    set lease { type mark; flags dynamic,timeout; }
                    %s
                    %s
                    chain leaving {
                        %s @lease accept
                        %s
                    }
                }
                """.formatted(sets(covered), renewal(times), times.isEmpty() ? "" : """
                chain loopback {
                    type filter hook %s device "lo" priority 0; policy accept;
                    %s
                }
                """.formatted(hook.word(), toRenewal(times)), LEASED, hook.rules);
    }

    /// Hooks the table of frames to links. Named by the link's number, which no other link of this machine ever has.
    static String hooks(Collection<Link> links, Hook hook) {
        return links.stream().map(link -> """
                table netdev fci_gate {
                    chain link%d {
                        type filter hook %s device "%s" priority 0; policy accept;
                        jump leaving
                    }
                }
                """.formatted(link.index(), hook.word(), link.name())).collect(Collectors.joining());
    }

    private static String sets(Collection<InetAddress> covered) {
        return set("vips4", "ipv4_addr", covered.stream().filter(GateRules::isIpv4).map(GateRules::text))
                + set("vips6", "ipv6_addr", covered.stream().filter(each -> !isIpv4(each)).map(GateRules::text));
    }

    private static String probeSets(Collection<InetSocketAddress> probes) {
        var byFamily = probes.stream().collect(Collectors.partitioningBy(probe -> isIpv4(probe.getAddress()),
                Collectors.mapping(probe -> text(probe.getAddress()) + " . " + probe.getPort(), Collectors.toList())));
        return set("probes4", "ipv4_addr . inet_service", byFamily.get(true).stream())
                + set("probes6", "ipv6_addr . inet_service", byFamily.get(false).stream());
    }

    private static String set(String name, String type, Stream<String> members) {
        var elements = members.collect(Collectors.joining(", "));
        return "set %s { type %s; %s }\n".formatted(name, type,
                elements.isEmpty() ? "" : "elements = { " + elements + " };");
    }

    private static boolean isIpv4(InetAddress address) {
        return address.getAddress().length == 4;
    }

    private static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    static Change coverProbe(InetSocketAddress probe) {
        return new Change.Add(probeSet(probe), key(probe));
    }

    static List<Change> uncoverProbe(InetSocketAddress probe) {
        return List.of(coverProbe(probe), new Change.Delete(probeSet(probe), key(probe)));
    }

    private static Place probeSet(InetSocketAddress probe) {
        return Place.set(Family.INET, TABLE, isIpv4(probe.getAddress()) ? "probes4" : "probes6");
    }

    /// Each part of a concatenation is padded to four bytes.
    private static byte[] key(InetSocketAddress probe) {
        byte[] address = probe.getAddress().getAddress();
        return ByteBuffer.allocate(address.length + 4).put(address).putShort((short) probe.getPort()).array();
    }

    static List<Change> cover(boolean frames, InetAddress address) {
        return places(frames, address).map(set -> (Change) new Change.Add(set, address.getAddress())).toList();
    }

    static List<Change> uncoverAll(boolean frames) {
        return Stream.concat(Stream.of("probes4", "probes6").map(set -> Place.set(Family.INET, TABLE, set)),
                families(frames).flatMap(family -> Stream.of("vips4", "vips6")
                        .map(set -> Place.set(family, TABLE, set))))
                .map(set -> (Change) new Change.Flush(set)).toList();
    }

    /// The leading additions make the deletions of what may not be there a success.
    static List<Change> uncover(boolean frames, InetAddress address) {
        return Stream.concat(cover(frames, address).stream(), places(frames, address)
                .map(set -> (Change) new Change.Delete(set, address.getAddress()))).toList();
    }

    private static Stream<Place> places(boolean frames, InetAddress address) {
        return families(frames).map(family -> Place.set(family, TABLE,
                address.getAddress().length == 4 ? "vips4" : "vips6"));
    }

    private static Stream<Family> families(boolean frames) {
        return frames ? Stream.of(Family.INET, Family.NETDEV) : Stream.of(Family.INET);
    }

    /// For a gate that is open: ENOENT, and nothing happens, when it has closed meanwhile. To add an element that is there
    /// would not renew its timer; to delete it first does.
    static List<Change> renew(boolean frames) {
        return frames ? RENEW : RENEW_FILTER;
    }

    /// For a gate that is open or closed. Deleting what has expired is an error, so an element is added first.
    static List<Change> open(boolean frames) {
        return leases(frames)
                .flatMap(set -> Stream.concat(Stream.<Change>of(new Change.AddForATime(set, KEY)), replace(set)))
                .toList();
    }

    private static Stream<Change> replace(Place set) {
        return Stream.of(new Change.Delete(set, KEY), new Change.AddForATime(set, KEY));
    }

    /// For how many milliseconds the gate is open still; -1: it is closed.
    static long left(NfTables tables, boolean frames) throws SystemCallException {
        long packets = tables.left(IN_FILTER, KEY);
        return frames ? Math.min(packets, tables.left(IN_FRAMES, KEY)) : packets;
    }

    static List<Change> close(boolean frames) {
        return leases(frames).map(set -> (Change) new Change.Flush(set)).toList();
    }

    static List<Change> remove(boolean frames) {
        return Stream.of(FILTER, FRAMES).limit(frames ? 2 : 1).map(table -> (Change) new Change.DeleteTable(table))
                .toList();
    }

    private static Stream<Place> leases(boolean frames) {
        return frames ? Stream.of(IN_FILTER, IN_FRAMES) : Stream.of(IN_FILTER);
    }
}
