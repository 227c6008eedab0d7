package io.fci.guard.tunnel;

import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.TunnelEnds;
import io.fci.guard.protocol.Tunnelled;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The process that carries the packets of one tunnel, in the cgroup of its resource: it ends with the group, and the device
/// with it. It has no rights; both ends were opened before it began.
public final class Carrier {
    private static final int DEVICE = 3;
    private static final int WIRE = 4;
    private static final int LONGEST = 65_535;

    private final TunnelEnds tunnel;
    private final Passage passage;
    private final Set<Integer> said = ConcurrentHashMap.newKeySet();

    private Carrier(TunnelEnds tunnel, Passage passage) {
        this.tunnel = tunnel;
        this.passage = passage;
    }

    /// @param args [Tunnelled], the IPv6 address, the IPv4 address, and the router's if there is one
    public static void main(String[] args) {
        // One direction alone is no tunnel, whatever ended the other one.
        Thread.setDefaultUncaughtExceptionHandler((_, e) -> broken(e));
        var passage = new Passage(Tunnelled.valueOf(args[0]), bytes(args[1]), bytes(args[2]),
                args.length > 3 ? Optional.of(bytes(args[3])) : Optional.empty());
        var carrier = new Carrier(new TunnelEnds(DEVICE, WIRE), passage);
        Thread.ofPlatform().name("inward").start(() -> untilItBreaks(carrier::inward));
        untilItBreaks(carrier::outward);
    }

    private static byte[] bytes(String address) {
        return InetAddress.ofLiteral(address).getAddress();
    }

    private interface Direction {
        void carry() throws SystemCallException;
    }

    private static void untilItBreaks(Direction direction) {
        try {
            direction.carry();
        } catch (SystemCallException e) {
            broken(e);
        }
    }

    private static void broken(Throwable e) {
        System.out.println("Tunnel failed: error=" + e);
        System.exit(1);
    }

    private void outward() throws SystemCallException {
        var packet = ByteBuffer.allocateDirect(LONGEST);
        while (true) {
            tunnel.fromDevice(packet);
            var to = passage.outward(packet);
            if (to.isPresent()) {
                try {
                    tunnel.toWire(packet, to.get());
                } catch (SystemCallException e) {
                    lost(e);
                }
            }
        }
    }

    private void inward() throws SystemCallException {
        var packet = ByteBuffer.allocateDirect(LONGEST);
        while (true) {
            tunnel.fromWire(packet);
            if (passage.inward(packet)) {
                try {
                    tunnel.toDevice(packet);
                } catch (SystemCallException e) {
                    lost(e);
                }
            }
        }
    }

    /// Whoever sent it sends it again: there may be no way to one host, or no room at this moment. Said once of each cause.
    private void lost(SystemCallException e) {
        if (said.add(e.errno())) {
            System.out.println("Tunnel is dropping packets: error=" + e.getMessage());
        }
    }
}
