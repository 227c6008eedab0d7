package io.fci.guard.host;

import io.fci.guard.linux.Link;
import io.fci.guard.linux.PacketSocket;
import io.fci.guard.linux.SystemCallException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/// Tells the machines on a link that an address is here now.
final class Announcements {
    private final Map<Integer, PacketSocket> sockets = new HashMap<>();

    private interface Sending {
        void over(PacketSocket socket) throws SystemCallException;
    }

    /// All of them.
    void announce(Link link, InetAddress address) throws SystemCallException {
        // One of the loopback network is announced to this machine alone, which drops that: so it can be rehearsed.
        if (link.speaksArp() || address.isLoopbackAddress()) {
            send(link, socket -> socket.announce(address, link.hardwareAddress()));
        }
    }

    /// One that may learn nothing from announcements.
    void introduce(Link link, InetAddress address, InetAddress to) throws SystemCallException {
        send(link, socket -> socket.introduce(address, link.hardwareAddress(), to));
    }

    private synchronized void send(Link link, Sending sending) throws SystemCallException {
        var socket = sockets.get(link.index());
        if (socket == null) {
            socket = PacketSocket.sending(link.index());
            sockets.put(link.index(), socket);
        }
        try {
            sending.over(socket);
        } catch (SystemCallException e) {
            // The interface may have been away; the next announcement begins anew.
            sockets.remove(link.index());
            socket.close();
            throw e;
        }
    }
}
