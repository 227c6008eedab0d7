package io.fci.cli.option;

import java.net.InetAddress;
import java.net.UnknownHostException;

/// A network as an address and a length. Equal when they are the same network, whichever of its addresses was named.
public record Cidr(InetAddress base, int length) {
    /// @param text "10.77.0.11/24" is 10.77.0.0/24
    public static Cidr of(String text) {
        int slash = text.indexOf('/');
        var address = InetAddress.ofLiteral(text.substring(0, slash));
        int length = Integer.parseInt(text.substring(slash + 1));
        return new Cidr(masked(address, length), length);
    }

    public boolean contains(InetAddress address) {
        return address.getAddress().length == base.getAddress().length && masked(address, length).equals(base);
    }

    private static InetAddress masked(InetAddress address, int length) {
        byte[] bytes = address.getAddress();
        for (int i = 0; i < bytes.length; i++) {
            int keep = Math.clamp(length - 8L * i, 0, 8);
            bytes[i] &= (byte) (0xff << 8 - keep);
        }
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("as long as before", e);
        }
    }

    @Override
    public String toString() {
        return base.getHostAddress().replaceFirst("(^|:)(0(:|$)){2,}", "::") + "/" + length;
    }
}
