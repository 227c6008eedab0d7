package io.fci.guard.tunnel;

import io.fci.guard.protocol.Tunnelled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/// What may pass through the tunnel of one address, and to where. Nothing is carried for anybody else: a tunnel that takes
/// packets for others, or from addresses that are not where they say, is an open relay (RFC 3964, RFC 5214 section 12).
///
/// @param address the IPv6 address
/// @param local the IPv4 address that the tunnel begins at
/// @param router who takes, and brings, what goes to and comes from addresses that are no ends of such tunnels
record Passage(Tunnelled how, byte[] address, byte[] local, Optional<byte[]> router) {
    private static final int IPV6_HEADER = 40;
    private static final int IPV4_HEADER = 20;
    private static final int SOURCE = 8;
    private static final int DESTINATION = 24;

    /// Where a packet that this machine sends has to go; empty: nowhere.
    Optional<byte[]> outward(ByteBuffer packet) {
        if (!isIpv6(packet, packet.position())
                || !Arrays.equals(address(packet, packet.position() + SOURCE), address)) {
            return Optional.empty();
        }
        var destination = address(packet, packet.position() + DESTINATION);
        return how.ipv4(destination).filter(this::isOtherHost).or(() -> how.ipv4(destination).isPresent()
                ? Optional.empty()
                : router);
    }

    /// Whether this machine may receive what came in an IPv4 packet; then the buffer begins at the IPv6 packet.
    boolean inward(ByteBuffer packet) {
        int at = packet.position();
        if (packet.remaining() < IPV4_HEADER || packet.get(at) >>> 4 != 4) {
            return false;
        }
        int inner = at + (packet.get(at) & 0xf) * 4;
        if (!isIpv6(packet, inner) || !Arrays.equals(address(packet, inner + DESTINATION), address)) {
            return false;
        }
        var sender = new byte[4];
        packet.get(at + 12, sender);
        boolean honest = how.ipv4(address(packet, inner + SOURCE))
                .map(said -> Arrays.equals(said, sender) && isOtherHost(said))
                .orElseGet(() -> router.filter(r -> Arrays.equals(r, sender)).isPresent());
        if (honest) {
            packet.position(inner);
        }
        return honest;
    }

    /// Neither this end, nor this machine, nor many, nor nobody.
    private boolean isOtherHost(byte[] ipv4) {
        int first = ipv4[0] & 0xff;
        return first != 0 && first != 127 && first < 224 && !Arrays.equals(ipv4, local);
    }

    private static boolean isIpv6(ByteBuffer packet, int at) {
        return packet.limit() - at >= IPV6_HEADER && (packet.get(at) & 0xf0) == 0x60;
    }

    private static byte[] address(ByteBuffer packet, int at) {
        var address = new byte[16];
        packet.get(at, address);
        return address;
    }
}
