package io.fci.guard.executor.address;

import io.fci.guard.host.Check;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Lets a stop cancel the unanswered requests that add an address to its resource. Requests run in parallel, so a stop
/// could otherwise succeed during the conflict probe, and the address would appear after it.
public final class PendingAdditions {
    private final Set<Addition> unanswered = ConcurrentHashMap.newKeySet();

    /// Must be called for every request, in the order of arrival.
    public Optional<Addition> arrived(HandsRequest.Claimed request) {
        return switch (request) {
            case HandsRequest.AddAddress add -> register(add.claim(), add.resource());
            case HandsRequest.OpenTunnel tunnel -> register(tunnel.claim(), tunnel.resource());
            case HandsRequest.RemoveAddress remove -> cancel(remove.claim(), remove.resource());
            case HandsRequest.Kill kill -> cancel(kill.claim(), kill.resource());
            default -> Optional.empty();
        };
    }

    private Optional<Addition> register(Claim claim, String resource) {
        var addition = new Addition(claim, resource);
        unanswered.add(addition);
        return Optional.of(addition);
    }

    private Optional<Addition> cancel(Claim claim, String resource) {
        for (var addition : unanswered) {
            if (addition.resource.equals(resource) && addition.claim.equals(claim)) {
                addition.cancelled = true;
            }
        }
        return Optional.empty();
    }

    /// Refuses once a stop has arrived.
    public final class Addition implements Check {
        private final Claim claim;
        private final String resource;
        private volatile boolean cancelled;

        private Addition(Claim claim, String resource) {
            this.claim = claim;
            this.resource = resource;
        }

        @Override
        public void now() throws RefusedException {
            if (cancelled) {
                throw new RefusedException(HandsReason.NOT_RUNNING,
                        "resource '" + resource + "' was stopped during its start");
            }
        }

        public void answered() {
            unanswered.remove(this);
        }
    }
}
