package io.fci.guard.linux;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// An IPv4 route as the body of an rtnetlink message, so that attributes unknown to this class survive a rewrite.
public final class Route {
    /// The size of `struct rtmsg`, and offsets in it.
    private static final int HEADER = 12;
    private static final int PREFIX = 1;
    private static final int TOS = 3;
    private static final int PROTOCOL = 5;
    private static final int SCOPE = 6;
    private static final int TYPE = 7;
    private static final int FLAGS = 8;

    private static final int RTA_DST = 1;
    private static final int RTA_OIF = 4;
    private static final int RTA_PRIORITY = 6;
    private static final int RTA_PREFSRC = 7;
    private static final int RTA_MULTIPATH = 9;
    private static final int RTA_TABLE = 15;
    private static final int RTA_NH_ID = 30;
    /// Interface, gateway, multipath, realm, via and encapsulation: listed with a nexthop object, but refused with one.
    private static final Set<Integer> NEXT_HOP = Set.of(4, 5, 9, 11, 18, 21, 22);
    /// The only flag that is configuration. The kernel refuses a request with state flags such as "linkdown".
    private static final int RTNH_F_ONLINK = 4;
    private static final int RTM_F_CLONED = 0x200;
    private static final int RTPROT_KERNEL = 2;
    private static final int RTN_UNICAST = 1;

    private final byte[] header;
    private final SortedMap<Integer, byte[]> attributes;

    private Route(byte[] header, SortedMap<Integer, byte[]> attributes) {
        this.header = header;
        this.attributes = attributes;
    }

    /// Empty for a cache entry, and for the routes that the kernel or the guard creates as part of an address.
    static Optional<Route> parse(ByteBuffer message, int at) {
        var header = new byte[HEADER];
        message.get(at + 16, header);
        int flags = buffer(header).getInt(FLAGS);
        if ((flags & RTM_F_CLONED) != 0 || header[PROTOCOL] == RouteNetlink.MARK
                || (header[PROTOCOL] == RTPROT_KERNEL && header[TYPE] != RTN_UNICAST)) {
            return Optional.empty();
        }
        buffer(header).putInt(FLAGS, flags & RTNH_F_ONLINK);
        var rest = new byte[message.getInt(at) - 16 - HEADER];
        message.get(at + 16 + HEADER, rest);
        var attributes = new TreeMap<Integer, byte[]>();
        Netlink.each(rest, attributes::put);
        if (attributes.containsKey(RTA_NH_ID)) {
            attributes.keySet().removeAll(NEXT_HOP);
        }
        var hops = attributes.getOrDefault(RTA_MULTIPATH, new byte[0]);
        for (int hop = 0; hop + 8 <= hops.length; hop += Math.max(8, buffer(hops).getShort(hop))) {
            hops[hop + 2] &= RTNH_F_ONLINK;
        }
        return Optional.of(new Route(header, attributes));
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
    public record Key(int table, InetAddress destination, int prefix, int tos, int metric) {}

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
        return header[PREFIX];
    }

    private InetAddress destination() {
        return address(attributes.getOrDefault(RTA_DST, new byte[4]));
    }

    private int number(int type) {
        return buffer(attributes.getOrDefault(type, new byte[4])).getInt();
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    }

    private static InetAddress address(byte[] raw) {
        try {
            return InetAddress.getByAddress(raw);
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
        return destination().getHostAddress() + "/" + prefix() + " in table "
                + Integer.toUnsignedString(number(RTA_TABLE));
    }
}
