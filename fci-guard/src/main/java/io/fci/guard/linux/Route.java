package io.fci.guard.linux;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A route as the body of an rtnetlink message, so that attributes unknown to this class survive a rewrite.
public final class Route {
    public static final int MAIN_TABLE = 254;
    /// Marks the routes of groups. The launcher has the same number.
    private static final byte GROUP_PROTOCOL = (byte) 154;

    /// The size of `struct rtmsg`, and offsets in it.
    private static final int HEADER = 12;
    private static final int PREFIX = 1;
    private static final int SOURCE_PREFIX = 2;
    private static final int TOS = 3;
    private static final int PROTOCOL = 5;
    private static final int SCOPE = 6;
    private static final int TYPE = 7;
    private static final int FLAGS = 8;

    private static final int RTA_DST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_GATEWAY = 5;
    private static final int RTA_PRIORITY = 6;
    private static final int RTA_PREFSRC = 7;
    private static final int RTA_MULTIPATH = 9;
    private static final int RTA_CACHEINFO = 12;
    private static final int RTA_TABLE = 15;
    private static final int RTA_VIA = 18;
    private static final int RTA_NH_ID = 30;
    /// Interface, gateway, multipath, realm, via and encapsulation: listed with a nexthop object, but refused with one.
    private static final Set<Integer> NEXT_HOP = Set.of(4, 5, 9, 11, 18, 21, 22);
    /// The only flag that is configuration. The kernel refuses a request with state flags such as "linkdown".
    private static final int RTNH_F_ONLINK = 4;
    private static final int RTNH_F_DEAD = 1;
    private static final int RTM_F_CLONED = 0x200;
    private static final int RTPROT_KERNEL = 2;
    private static final byte RTN_UNICAST = 1;
    private static final byte RTN_THROW = 9;
    private static final byte RT_SCOPE_LINK = (byte) 253;
    private static final byte RT_SCOPE_NOWHERE = (byte) 255;
    private static final byte AF_INET = 2;
    private static final byte AF_INET6 = 10;
    private static final int IPV6_DEFAULT_METRIC = 1_024;

    private final byte[] header;
    private final SortedMap<Integer, byte[]> attributes;
    /// The offsets of the next hops that the kernel listed as dead; 0 for that of a single-path route.
    private final List<Integer> deadHops;

    private Route(byte[] header, SortedMap<Integer, byte[]> attributes) {
        this(header, attributes, List.of());
    }

    private Route(byte[] header, SortedMap<Integer, byte[]> attributes, List<Integer> deadHops) {
        this.deadHops = deadHops;
        this.header = header;
        this.attributes = attributes;
    }

    /// A route of a group.
    public static Route unicast(Key key, int linkIndex, Optional<InetAddress> gateway) {
        var route = blank(key, RTN_UNICAST);
        route.header[SCOPE] = gateway.isEmpty() ? RT_SCOPE_LINK : 0;
        route.attributes.put(RTA_OIF, RouteNetlink.number(linkIndex));
        gateway.ifPresent(address -> route.attributes.put(RTA_GATEWAY, address.getAddress()));
        return route;
    }

    /// A route of a group that ends the lookup in its table as if nothing matched.
    public static Route throwing(Key key) {
        return blank(key, RTN_THROW);
    }

    private static Route blank(Key key, byte type) {
        var route = new Route(new byte[HEADER], new TreeMap<>());
        route.header[0] = key.destination() instanceof Inet6Address ? AF_INET6 : AF_INET;
        route.header[PREFIX] = (byte) key.prefix();
        route.header[PROTOCOL] = GROUP_PROTOCOL;
        route.header[TYPE] = type;
        route.attributes.put(RTA_DST, key.destination().getAddress());
        route.attributes.put(RTA_TABLE, RouteNetlink.number(key.table()));
        route.attributes.put(RTA_PRIORITY, RouteNetlink.number(key.metric()));
        return route;
    }

    /// A route of a group with this route's path and options.
    public Route forGroup(Key key) {
        var copy = blank(key, header[TYPE]);
        copy.header[SCOPE] = header[SCOPE];
        System.arraycopy(header, FLAGS, copy.header, FLAGS, 4);
        attributes.forEach(copy.attributes::putIfAbsent);
        copy.attributes.remove(RTA_CACHEINFO);
        if (attributes.containsKey(RTA_OIF) || attributes.containsKey(RTA_MULTIPATH)) {
            copy.attributes.remove(RTA_NH_ID);
        }
        return copy;
    }

    /// What deletes this route of a group. Without the gateway, IPv6 would also delete the routes merged with it.
    /// IPv4 needs it too, because a metric of 0 matches any.
    Route groupSelector() {
        var selector = blank(key(), (byte) 0);
        selector.header[SCOPE] = RT_SCOPE_NOWHERE;
        Stream.of(RTA_GATEWAY, header[0] == AF_INET6 ? RTA_MULTIPATH : RTA_PREFSRC).filter(attributes::containsKey)
                .forEach(type -> selector.attributes.put(type, attributes.get(type)));
        return selector;
    }

    /// A route of the node, in a form that the kernel accepts back.
    static Optional<Route> parse(ByteBuffer message, int at) {
        var route = read(message, at).filter(each -> !each.belongsToGroup());
        route.filter(each -> each.attributes.containsKey(RTA_NH_ID))
                .ifPresent(each -> each.attributes.keySet().removeAll(NEXT_HOP));
        return route;
    }

    /// Empty for a cache entry, and for the routes that the kernel or the guard creates as part of an address.
    static Optional<Route> read(ByteBuffer message, int at) {
        var header = new byte[HEADER];
        message.get(at + 16, header);
        int flags = buffer(header).getInt(FLAGS);
        if ((flags & RTM_F_CLONED) != 0 || header[PROTOCOL] == RouteNetlink.MARK
                || (header[0] != AF_INET && header[0] != AF_INET6)
                || (header[PROTOCOL] == RTPROT_KERNEL && header[TYPE] != RTN_UNICAST)) {
            return Optional.empty();
        }
        buffer(header).putInt(FLAGS, flags & RTNH_F_ONLINK);
        var rest = new byte[message.getInt(at) - 16 - HEADER];
        message.get(at + 16 + HEADER, rest);
        var attributes = new TreeMap<Integer, byte[]>();
        Netlink.each(rest, attributes::put);
        var hops = attributes.getOrDefault(RTA_MULTIPATH, new byte[0]);
        List<Integer> dead = hops.length == 0 && (flags & RTNH_F_DEAD) != 0
                ? List.of(0)
                : List.copyOf(offsets(hops).filter(hop -> (hops[hop + 2] & RTNH_F_DEAD) != 0).boxed().toList());
        offsets(hops).forEach(hop -> hops[hop + 2] &= RTNH_F_ONLINK);
        return Optional.of(new Route(header, attributes, dead));
    }

    /// This listed route without its dead next hops, which the kernel skips in a lookup and may refuse in a new route.
    /// Empty if none is left.
    public Optional<Route> usable() {
        var hops = attributes.get(RTA_MULTIPATH);
        if (hops == null) {
            return deadHops.isEmpty() ? Optional.of(this) : Optional.empty();
        }
        var live = offsets(hops).filter(hop -> !deadHops.contains(hop))
                .mapToObj(hop -> Arrays.copyOfRange(hops, hop, hop + buffer(hops).getShort(hop))).toList();
        if (live.isEmpty()) {
            return Optional.empty();
        }
        var route = new Route(header.clone(), new TreeMap<>(attributes));
        if (live.size() == 1) {
            // The kernel would list a copy in this form, which must not look like a change.
            var hop = live.getFirst();
            route.attributes.remove(RTA_MULTIPATH);
            buffer(route.header).putInt(FLAGS, hop[2]);
            route.attributes.put(RTA_OIF, Arrays.copyOfRange(hop, 4, 8));
            Netlink.each(Arrays.copyOfRange(hop, 8, hop.length), route.attributes::put);
        } else {
            var joined = ByteBuffer.allocate(live.stream().mapToInt(hop -> hop.length).sum());
            live.forEach(joined::put);
            route.attributes.put(RTA_MULTIPATH, joined.array());
        }
        return Optional.of(route);
    }

    /// Where each `struct rtnexthop` begins.
    private static IntStream offsets(byte[] hops) {
        return IntStream.iterate(0, hop -> hop + 8 <= hops.length,
                hop -> hop + Math.max(8, buffer(hops).getShort(hop)));
    }

    public boolean belongsToGroup() {
        return header[PROTOCOL] == GROUP_PROTOCOL;
    }

    boolean dependsOnDestinationOnly() {
        return header[SOURCE_PREFIX] == 0 && header[TOS] == 0;
    }

    public boolean hasGateway() {
        return Stream.of(RTA_GATEWAY, RTA_VIA, RTA_MULTIPATH).anyMatch(attributes::containsKey);
    }

    public boolean leavesOnlyThrough(int link) {
        var hops = attributes.get(RTA_MULTIPATH);
        return header[TYPE] == RTN_UNICAST && (hops == null
                ? linkIndex() == link
                : offsets(hops).allMatch(hop -> buffer(hops).getInt(hop + 4) == link));
    }

    /// Whether this listed route still has the gateway and source with which it was added.
    public boolean hasPathOf(Route added) {
        return Stream.of(RTA_GATEWAY, RTA_PREFSRC)
                .allMatch(type -> Arrays.equals(attributes.get(type), added.attributes.get(type)));
    }

    /// The preferred source address: `src` in `ip route`.
    public Optional<InetAddress> source() {
        return Optional.ofNullable(attributes.get(RTA_PREFSRC)).map(Route::address);
    }

    public Route withSource(Optional<InetAddress> source) {
        var changed = new TreeMap<>(attributes);
        changed.remove(RTA_PREFSRC);
        source.ifPresent(address -> changed.put(RTA_PREFSRC, address.getAddress()));
        return new Route(header, changed);
    }

    /// 0 if it has no single interface.
    public int linkIndex() {
        return number(RTA_OIF);
    }

    /// Whether it leads to exactly the network of an address, over that address's interface.
    public boolean isPrefixRouteOf(LocalAddress local) {
        return linkIndex() == local.linkIndex() && prefix() == local.prefix() && local.networkHas(destination());
    }

    /// What the kernel compares when it replaces a route. Of several routes with one key it uses the first.
    public record Key(int table, InetAddress destination, int prefix, int tos, int metric) {
        /// A table or metric of 0 stands for the kernel's default.
        public static Key of(int table, InetAddress network, int prefix, int metric) {
            return new Key(table == 0 ? MAIN_TABLE : table, address(RouteNetlink.masked(network.getAddress(), prefix)),
                    prefix, 0, metric == 0 && network instanceof Inet6Address ? IPV6_DEFAULT_METRIC : metric);
        }

        public Key withMetric(int other) {
            return new Key(table, destination, prefix, tos, other);
        }

        public boolean hasLowestMetric() {
            return metric == 0 || (metric == 1 && destination instanceof Inet6Address);
        }

        public boolean isHost() {
            return prefix == destination.getAddress().length * 8;
        }

        public boolean covers(InetAddress host) {
            return Arrays.equals(RouteNetlink.masked(host.getAddress(), prefix), destination.getAddress());
        }

        public List<Key> halves() {
            byte[] upper = destination.getAddress();
            upper[prefix / 8] |= (byte) (0x80 >> (prefix % 8));
            return List.of(of(table, destination, prefix + 1, metric), of(table, address(upper), prefix + 1, metric));
        }
    }

    public Key key() {
        return new Key(number(RTA_TABLE), destination(), prefix(), header[TOS], number(RTA_PRIORITY));
    }

    /// Higher for nearer destinations. A route needs one of a higher scope to reach its gateway.
    public int scope() {
        return header[SCOPE] & 0xff;
    }

    byte[] body() {
        var body = buffer(new byte[HEADER + attributes.values().stream().mapToInt(Route::size).sum()]).put(header);
        attributes.forEach((type, value) -> body.putShort((short) (4 + value.length)).putShort(type.shortValue())
                .put(Arrays.copyOf(value, size(value) - 4)));
        return body.array();
    }

    private static int size(byte[] value) {
        return (4 + value.length + 3) & ~3;
    }

    private int prefix() {
        return header[PREFIX] & 0xff;
    }

    private InetAddress destination() {
        return address(attributes.getOrDefault(RTA_DST, new byte[header[0] == AF_INET6 ? 16 : 4]));
    }

    private int number(int type) {
        return buffer(attributes.getOrDefault(type, new byte[4])).getInt();
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    private static InetAddress address(byte[] raw) {
        try {
            // InetAddress would turn ::ffff:0:0/96 into an IPv4 network.
            return raw.length == 16 ? Inet6Address.getByAddress(null, raw, -1) : InetAddress.getByAddress(raw);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("a route has an address of " + raw.length + " bytes", e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Route route && Arrays.equals(body(), route.body());
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(body());
    }

    @Override
    public String toString() {
        return destination().getHostAddress() + "/" + prefix()
                + (number(RTA_TABLE) == MAIN_TABLE ? "" : " in table " + Integer.toUnsignedString(number(RTA_TABLE)));
    }
}
