package io.fci.api.codec;

import io.fci.core.state.Names;
import io.fci.core.state.Networks;
import io.fci.core.state.ResourceKind.Ipv6Tunnel;
import io.fci.core.state.ResourceKind.Ipv6Tunnel.Protocol;
import io.fci.core.state.ResourceName;
import io.fci.core.state.TunnelAddress;
import io.fci.v1.Ipv6TunnelAddress;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads what a request says of an IPv6 tunnel. Whether it fits the group the rules of groups say.
final class TunnelReader {
    private TunnelReader() {}

    static Ipv6Tunnel read(String field, Ipv6TunnelAddress tunnel) {
        return new Ipv6Tunnel(from(field + ".ip_address_resource", tunnel.getIpAddressResource()),
                protocol(field + ".protocol", tunnel.getProtocol()), prefix(field + ".prefix", tunnel.getPrefix()),
                router(field + ".router", tunnel.getRouter()),
                !tunnel.hasResetConnections() || tunnel.getResetConnections());
    }

    private static ResourceName from(String field, String id) {
        if (!Names.isLabel(id)) {
            throw Malformed.field(field, id.isEmpty()
                    ? "the tunnel has no source; name an ip_address resource"
                    : "'" + Names.abbreviate(id) + "' is not the name of a resource");
        }
        return new ResourceName(id);
    }

    private static Protocol protocol(String field, String word) {
        return Stream.of(Protocol.values()).filter(protocol -> protocol.word().equals(word)).findFirst()
                .orElseThrow(() -> Malformed.field(field, "tunnel protocol '" + Names.abbreviate(word)
                        + "' is not known; use one of "
                        + Stream.of(Protocol.values()).map(Protocol::word).collect(Collectors.joining(", "))));
    }

    /// In the one text form, without what lies beyond its length.
    private static Optional<String> prefix(String field, String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        var length = "/" + TunnelAddress.ISATAP_PREFIX;
        var bytes = new byte[0];
        if (text.endsWith(length) && Networks.isNetwork(text)) {
            bytes = Networks.bytes(text.substring(0, text.length() - length.length()));
        }
        if (bytes.length != 16) {
            throw Malformed.field(field, "prefix '" + Names.abbreviate(text)
                    + "' is not an IPv6 network 64 bits long; write it like 2001:db8:77::/64");
        }
        for (int i = 8; i < 16; i++) {
            if (bytes[i] != 0) {
                throw Malformed.field(field, "prefix '" + text
                        + "' has bits set beyond the first 64; write the network alone, like 2001:db8:77::/64");
            }
        }
        return Optional.of(Networks.text(bytes) + length);
    }

    private static Optional<String> router(String field, String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!Networks.isLiteral(text) || text.indexOf(':') >= 0) {
            throw Malformed.field(field, "router '" + Names.abbreviate(text)
                    + "' is not an IPv4 address; a tunnel over IPv4 has one");
        }
        return Optional.of(Networks.text(Networks.bytes(text)));
    }
}
