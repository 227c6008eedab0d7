package io.fci.consensus.ratis.recovery;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;

/// Finds a guard that runs without a daemon, and may therefore run groups although its API port is closed.
///
/// A guard answers no stranger. But its machine rejects a datagram to a closed port, and not one to the lease port.
final class GuardDetector {
    private static final int ATTEMPTS = 3;
    /// The kernel limits its rejections to one per second.
    private static final int TIMEOUT_MILLIS = 600;

    private GuardDetector() {}

    /// False also if the machine is off, or a firewall hides it.
    ///
    /// @param closed a UDP port of the same machine that nothing uses
    static boolean listens(InetSocketAddress lease, InetSocketAddress closed) {
        try {
            return isRejected(closed) && !isRejected(lease);
        } catch (IOException e) {
            // There is no route to the machine.
            return false;
        }
    }

    private static boolean isRejected(InetSocketAddress address) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(address);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                socket.send(new DatagramPacket(new byte[1], 1));
                if (isAnswered(socket)) {
                    return false;
                }
            }
            return false;
        } catch (PortUnreachableException e) {
            return true;
        }
    }

    private static boolean isAnswered(DatagramSocket socket) throws IOException {
        try {
            socket.receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }
}
