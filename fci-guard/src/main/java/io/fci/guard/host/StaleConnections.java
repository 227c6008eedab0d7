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
import java.util.concurrent.ThreadLocalRandom;

/// TCP connections to an address that moves: they cannot go on, and without help their clients would find that out by their own
/// timers.
final class StaleConnections {
    private static final int ENDING_ROUNDS = 3;
    /// The release of the address waits for these, at real-time priority. The next owner resets the other clients.
    private static final int MAX_ENDED = 2_000;

    private static final int LEFTOVER_BATCH = 500;

    /// The start of an address waits for up to so many packets, which therefore bypass the lock.
    private static final int MAX_SMALL_BATCH = 100;
    /// Large batches take turns, so that they occupy at most one CPU at real-time priority.
    private static final Object LARGE_BATCH_LOCK = new Object();

    private StaleConnections() {}

    /// On the machine that the address leaves.
    static void end(InetAddress address) throws IOException {
        try (var sockets = TcpSockets.open()) {
            // Clients come back at once, some before the last of them was told.
            int left = MAX_ENDED;
            for (int round = 0; round < ENDING_ROUNDS && left > 0; round++) {
                int ended = sockets.destroy(address, left);
                if (ended == 0) {
                    break;
                }
                left -= ended;
            }
        } catch (SystemCallException e) {
            // Kernels built without it leave the clients to their own timers.
            if (e.errno() != SystemCallException.EOPNOTSUPP) {
                throw e;
            }
        }
    }

    /// On the machine that the address has left. If it returned, a socket that is left would answer the tickle of a
    /// later connection from the same client port, which would then get no reset.
    ///
    /// @return whether more may be left
    static boolean endLeftovers(InetAddress address, boolean orphansOnly, TcpSockets.Condition absent)
            throws IOException {
        try (var sockets = TcpSockets.open()) {
            return sockets.destroyLeftovers(address, LEFTOVER_BATCH, orphansOnly, absent) > 0;
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EOPNOTSUPP) {
                throw e;
            }
            return false;
        }
    }

    /// On the machine that the address comes to: each client answers what it is sent, and the kernel, which knows no such connection, resets
    /// it.
    static void tickle(InetAddress address, List<Peer> peers, Authorizer authorizer)
            throws IOException, RefusedException {
        if (peers.size() > MAX_SMALL_BATCH) {
            synchronized (LARGE_BATCH_LOCK) {
                send(address, peers, authorizer);
            }
        } else if (!peers.isEmpty()) {
            send(address, peers, authorizer);
        }
    }

    private static void send(InetAddress address, List<Peer> peers, Authorizer authorizer)
            throws IOException, RefusedException {
        var unreachable = Optional.<SystemCallException>empty();
        int told = 0;
        // Among 100,000 clients, any fixed number is in the window of some, which may then ignore every repetition.
        int sequence = ThreadLocalRandom.current().nextInt();
        try (var socket = IpSocket.open(address)) {
            for (var peer : peers) {
                try {
                    var segment = TcpSegments.tickle(address, peer.port(), peer.remote(), peer.remotePort(), sequence);
                    authorizer.perform(() -> socket.send(segment, peer.remote()));
                    told++;
                } catch (SystemCallException e) {
                    // A missing route, a firewall rule or a full neighbour table must not cost the others their packet.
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
