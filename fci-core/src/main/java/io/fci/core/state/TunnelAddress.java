package io.fci.core.state;

import io.fci.core.state.ResourceKind.Ipv6Tunnel;
import java.util.List;
import java.util.Optional;

/// The address of an [Ipv6Tunnel].
public final class TunnelAddress {
    public static final int ISATAP_PREFIX = 64;

    /// Of which nobody knows whose an address is: then the bit that says so is not set (RFC 5214, section 6.1).
    private static final List<String> NOT_UNIQUE = List.of("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8",
            "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16",
            "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/3");
    private static final byte UNIVERSAL = 2;

    private TunnelAddress() {}

    /// In the one text form. Empty when the group has no IPv4 address under that name, or ISATAP has no network: such
    /// configurations are refused.
    static Optional<String> of(GroupSpec spec, Ipv6Tunnel tunnel) {
        return ipv4(spec, tunnel).flatMap(ipv4 -> switch (tunnel.protocol()) {
            case ISATAP -> tunnel.prefix().filter(Networks::isNetwork)
                    .map(prefix -> Networks.bytes(prefix.substring(0, prefix.indexOf('/'))))
                    .filter(prefix -> prefix.length == 16).map(prefix -> isatap(prefix, ipv4));
            case SIX_TO_FOUR -> Optional.of(sixToFour(Networks.bytes(ipv4)));
        });
    }

    /// The address that the tunnel begins at.
    public static Optional<String> ipv4(GroupSpec spec, Ipv6Tunnel tunnel) {
        return spec.resource(tunnel.from()).map(ResourceSpec::kind)
                .filter(ResourceKind.IpAddress.class::isInstance)
                .map(kind -> ((ResourceKind.IpAddress) kind).ip())
                .filter(ip -> Networks.isLiteral(ip) && Networks.bytes(ip).length == 4);
    }

    private static String isatap(byte[] prefix, String ipv4) {
        var address = prefix.clone();
        address[8] = NOT_UNIQUE.stream().anyMatch(network -> Networks.contains(network, ipv4)) ? 0 : UNIVERSAL;
        address[9] = 0;
        address[10] = 0x5e;
        address[11] = (byte) 0xfe;
        System.arraycopy(Networks.bytes(ipv4), 0, address, 12, 4);
        return Networks.text(address);
    }

    /// The first host of the first network that the address stands for.
    private static String sixToFour(byte[] ipv4) {
        var address = new byte[16];
        address[0] = 0x20;
        address[1] = 0x02;
        System.arraycopy(ipv4, 0, address, 2, 4);
        address[15] = 1;
        return Networks.text(address);
    }
}
