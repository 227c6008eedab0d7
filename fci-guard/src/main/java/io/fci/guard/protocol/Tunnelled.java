package io.fci.guard.protocol;

import java.util.Arrays;
import java.util.Optional;

/// How an IPv6 address says which IPv4 address its packets are brought to.
public enum Tunnelled {
    /// In the last four bytes, after `0:5efe` or `200:5efe` (RFC 5214, section 6.1). Its networks are 64 bits long.
    ISATAP(64),
    /// After `2002` (RFC 3056, section 2). The network of all of them is 16 bits long.
    SIX_TO_FOUR(16);

    private static final int UNIVERSAL = 2;

    private final int prefix;

    Tunnelled(int prefix) {
        this.prefix = prefix;
    }

    /// How many bits of an address are those of the network that all ends of the tunnels are in.
    public int prefix() {
        return prefix;
    }

    /// Empty for an address that is no end of such a tunnel.
    ///
    /// @param ipv6 sixteen bytes
    public Optional<byte[]> ipv4(byte[] ipv6) {
        return switch (this) {
            case ISATAP -> (ipv6[8] & ~UNIVERSAL) == 0 && ipv6[9] == 0 && ipv6[10] == 0x5e && ipv6[11] == (byte) 0xfe
                    ? Optional.of(Arrays.copyOfRange(ipv6, 12, 16))
                    : Optional.empty();
            case SIX_TO_FOUR -> ipv6[0] == 0x20 && ipv6[1] == 2
                    ? Optional.of(Arrays.copyOfRange(ipv6, 2, 6))
                    : Optional.empty();
        };
    }
}
