package io.fci.guard.host;

import io.fci.guard.linux.IpSocket;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.TcpSegments;
import io.fci.guard.linux.TcpSockets;
import io.fci.guard.protocol.HandsRequest.Tickle.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/// TCP connections to an address that moves: they cannot go on, and without help their clients would find that out by their own
/// timers.
final class StaleConnections {
    private static final int ENDING_ROUNDS = 3;

    private StaleConnections() {}

    /// On the machine that the address leaves.
    static void end(InetAddress address) throws IOException {
        try (var sockets = TcpSockets.open()) {
            // Clients come back at once, some before the last of them was told.
            for (int round = 0; round < ENDING_ROUNDS && sockets.destroy(address) > 0; round++) {
            }
        } catch (SystemCallException e) {
            // Kernels built without it leave the clients to their own timers.
            if (e.errno() != SystemCallException.EOPNOTSUPP) {
                throw e;
            }
        }
    }

    /// On the machine that the address comes to: each client answers what it is sent, and the kernel, which knows no such connection, resets
    /// it.
    static void tickle(InetAddress address, List<Peer> peers, Authorizer authorizer)
            throws IOException, RefusedException {
        if (peers.isEmpty()) {
            return;
        }
        var unreachable = Optional.<SystemCallException>empty();
        int told = 0;
        try (var socket = IpSocket.open(address)) {
            for (var peer : peers) {
                try {
                    var segment = TcpSegments.tickle(address, peer.port(), peer.remote(), peer.remotePort());
                    authorizer.perform(() -> socket.send(segment, peer.remote()));
                    told++;
                } catch (SystemCallException e) {
                    if (e.errno() != SystemCallException.ENETUNREACH && e.errno() != SystemCallException.EHOSTUNREACH) {
                        throw e;
                    }
                    unreachable = Optional.of(e);
                }
            }
        }
        // There may be no way to some of them; none to any is a fault of this machine.
        if (told == 0 && unreachable.isPresent()) {
            throw unreachable.get();
        }
    }
}
