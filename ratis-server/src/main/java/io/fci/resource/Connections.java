package io.fci.resource;

import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TCP connections of clients to one address, which cannot go on when it moves: they are ended towards the clients on both
/// ends of the move. An address is neither kept nor given up because its clients cannot be told.
final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private final Hands hands;
    private final GroupClaim claim;
    private final String resource;
    private final InetAddress address;
    private final boolean resets;
    private final Surroundings surroundings;
    private final AtomicBoolean warned = new AtomicBoolean();

    /// @param resets whether they are ended at all
    Connections(Hands hands, GroupClaim claim, String resource, InetAddress address, boolean resets,
            Surroundings surroundings) {
        this.hands = hands;
        this.claim = claim;
        this.resource = resource;
        this.address = address;
        this.resets = resets;
        this.surroundings = surroundings;
    }

    /// Those that the last owner had; they have waited long enough. Who was not connected is told where the address is, in any case.
    void endLast() {
        var known = surroundings.lastClients(address);
        notifyClients(known);
        surroundings.followClients(address, known, this::notifyClients);
    }

    /// @return false if the guard will refuse all further peers too, as it does once the epoch is closed
    private boolean notifyClients(List<Peer> reported) {
        var peers = reported.stream().filter(peer -> resets || peer.port() == 0).toList();
        if (!peers.isEmpty()) {
            try {
                hands.tickle(claim, resource, address, peers);
            } catch (HandsRefused e) {
                if (!warned.getAndSet(true)) {
                    LOG.warn("Could not reset client connections; they may time out: address={} error={}",
                            address.getHostAddress(), e.getMessage());
                }
                // Other peers may have a route, and each is tried again.
                return e.reason() == Reason.SYSTEM || e.reason() == Reason.BUSY || e.reason() == Reason.TIMEOUT;
            }
        }
        return true;
    }

    /// Those of this node, together with the address: a client that comes back at once must not find it here once more.
    void endWithAddress() throws HandsRefused {
        surroundings.unfollowClients(address);
        hands.removeAddress(claim, resource, address, resets);
    }
}
