package io.fci.resource;

import io.fci.core.state.AddressRouting;
import io.fci.core.state.ResourceKind;
import io.fci.time.Clock;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import io.fci.transport.guard.RouteRequest;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/// Has the guard add the routes of an address and keep them current. The guard removes them with the address.
final class RouteUpkeep {
    /// A network manager may take a route's interface or its gateway's subnet away for a moment.
    private static final int TRIES = 20;
    private static final long RETRY_MILLIS = 100;
    /// A program that keeps deleting a route must not flood the history.
    private static final long REPORT_NANOS = Duration.ofMinutes(1).toNanos();

    private final Hands hands;
    private final GroupClaim claim;
    private final String resource;
    private final ResourceKind.Address kind;
    private final Surroundings surroundings;
    private final Clock clock;
    private boolean restored;
    private long nextReport = Long.MIN_VALUE;

    RouteUpkeep(Hands hands, GroupClaim claim, String resource, ResourceKind.Address kind, Surroundings surroundings,
            Clock clock) {
        this.hands = hands;
        this.claim = claim;
        this.resource = resource;
        this.kind = kind;
        this.surroundings = surroundings;
        this.clock = clock;
    }

    void apply() throws HandsRefused {
        var routing = kind.routing();
        if (routing.equals(AddressRouting.NONE)) {
            return;
        }
        var request = new RouteRequest(InetAddress.ofLiteral(kind.ip()), routing.source(), surroundings.clusterHosts());
        routing.routes().forEach(route -> request.add(route.destination(), route.gateway(), route.iface(),
                route.metric().orElse(0), route.table().orElse(0), route.source()));
        restored |= !hands.setRoutes(claim, resource, request);
    }

    void check() throws AgentFailed, HandsRefused, InterruptedException {
        for (int tries = 1;; tries++) {
            try {
                apply();
                return;
            } catch (HandsRefused e) {
                if (e.reason() == Reason.NO_INTERFACE || e.reason() == Reason.NOT_RUNNING) {
                    // The address itself is affected, which AddressCare handles.
                    return;
                }
                if (e.reason() != Reason.SYSTEM) {
                    throw AgentFailed.when(Reason.INVALID, e);
                }
                if (tries == TRIES) {
                    throw AgentFailed.when(Reason.SYSTEM, e);
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    /// What was restored since the last report.
    Optional<String> report() {
        if (!restored || clock.monotonicNanos() < nextReport) {
            return Optional.empty();
        }
        restored = false;
        nextReport = clock.monotonicNanos() + REPORT_NANOS;
        return Optional.of("a route of address " + kind.ip() + " was missing");
    }
}
