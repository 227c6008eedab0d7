package io.fci.resource;

import io.fci.time.PausableClock;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.Tunnel;
import java.time.Duration;
import java.util.OptionalLong;

/// An IPv6 address at the end of a tunnel, and the process that carries the tunnel's packets: neither is of use alone.
final class TunnelAgent implements Agent {
    private static final Duration EXIT_NOTICE = Duration.ofMillis(500);

    private final PausableClock clock;
    private final Hands hands;
    private final GroupClaim claim;
    private final String resource;
    private final Tunnel tunnel;
    private final Connections connections;
    private final Ending ending;

    TunnelAgent(Hands hands, GroupClaim claim, String resource, Tunnel tunnel, Connections connections,
            Ending ending, PausableClock clock) {
        this.clock = clock;
        this.hands = hands;
        this.claim = claim;
        this.resource = resource;
        this.tunnel = tunnel;
        this.connections = connections;
        this.ending = ending;
    }

    @Override
    public void start() throws AgentFailed, HandsRefused {
        ending.expect(hands.openTunnel(claim, resource, tunnel));
        requireTunnel();
        connections.endLast();
    }

    @Override
    public void resume(OptionalLong main) {
        main.ifPresent(ending::expect);
    }

    /// The process last: the clients are told through it.
    @Override
    public void stop() throws HandsRefused {
        connections.endWithAddress();
        hands.kill(claim, resource);
    }

    @Override
    public void check() throws AgentFailed, HandsRefused, InterruptedException {
        try {
            requireTunnel();
        } catch (AgentFailed e) {
            // The kernel removes the interface with its process, before the guard can report the exit.
            if (ending.await(EXIT_NOTICE, clock)) {
                requireTunnel();
            }
            throw e;
        }
    }

    private void requireTunnel() throws AgentFailed, HandsRefused {
        var how = ending.how();
        if (how.isPresent()) {
            throw new AgentFailed("the tunnel of " + tunnel.address().getHostAddress() + " is down: "
                    + how.get());
        }
        try {
            if (!hands.hasAddress(claim, resource, tunnel.address())) {
                throw new AgentFailed("address " + tunnel.address().getHostAddress()
                        + " was not on this node any more: something else removed it");
            }
        } catch (HandsRefused e) {
            throw AgentFailed.when(HandsRefused.Reason.NO_INTERFACE, e);
        }
    }
}
