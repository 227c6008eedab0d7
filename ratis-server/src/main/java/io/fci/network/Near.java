package io.fci.network;

import io.fci.core.state.Networks;
import io.fci.time.Clock;
import java.net.InetAddress;
import java.util.List;

/// Who is in a network of this machine: asked for each query of a name. Looked up anew now and then, as interfaces come and go.
/// For one thread.
public final class Near {
    private static final long ANEW_NANOS = 30_000_000_000L;

    private final Clock clock;
    private final boolean loopback;
    private List<Network> networks = List.of();
    private long looked;

    private record Network(byte[] base, int bits) {
        static Network of(String text) {
            int slash = text.indexOf('/');
            return new Network(Networks.bytes(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
        }

        boolean contains(byte[] address) {
            if (address.length != base.length) {
                return false;
            }
            for (int i = 0, left = bits; left > 0; i++, left -= 8) {
                int differs = (base[i] ^ address[i]) & 0xff;
                if (differs >> Math.max(0, 8 - left) != 0) {
                    return false;
                }
            }
            return true;
        }
    }

    public Near(Clock clock, boolean loopback) {
        this.clock = clock;
        this.loopback = loopback;
        look();
    }

    private void look() {
        networks = Interfaces.networks(loopback).stream().map(Network::of).toList();
        looked = clock.monotonicNanos();
    }

    public boolean test(InetAddress address) {
        if (address.isLoopbackAddress() || address.isLinkLocalAddress()) {
            return true;
        }
        if (clock.monotonicNanos() - looked > ANEW_NANOS) {
            look();
        }
        byte[] bytes = address.getAddress();
        for (var network : networks) {
            if (network.contains(bytes)) {
                return true;
            }
        }
        return false;
    }
}
