package io.fci.network.connections;

import io.fci.transport.guard.Peer;
import java.net.InetAddress;

/// An established TCP connection to an address that moves with a group; or a machine that may have spoken to it.
record ClientConnection(InetAddress address, Peer peer) {
    static ClientConnection machine(InetAddress address, InetAddress remote) {
        return new ClientConnection(address, new Peer(0, remote, 0));
    }

    boolean isOnlyMachine() {
        return peer.port() == 0;
    }
}
