package io.fci.guard.host;

import io.fci.guard.protocol.HandsReason;
import java.net.InetAddress;
import java.util.Map;

/// Where no tunnel can be made.
public final class NoTunnels implements Tunnels {
    @Override
    public boolean possible() {
        return false;
    }

    @Override
    public Ends open(InetAddress local) throws RefusedException {
        throw new RefusedException(HandsReason.NO_INTERFACE,
                "this node runs the loopback demonstration, which makes no tunnels", Map.of());
    }
}
