package io.fci.guard.executor;

import io.fci.guard.host.Check;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Lets a stop cancel the unanswered requests that start its resource. Requests run in parallel, so a stop could
/// otherwise succeed during a conflict probe or file check, and the address or process would appear after it.
final class PendingStarts {
    private final Set<Start> unanswered = ConcurrentHashMap.newKeySet();

    /// Must be called for every request, in the order of arrival.
    Optional<Start> arrived(HandsRequest.Claimed request) {
        return switch (request) {
            case HandsRequest.Spawn spawn -> register(spawn.claim(), spawn.resource());
            case HandsRequest.AddAddress add -> register(add.claim(), add.resource());
            case HandsRequest.OpenTunnel tunnel -> register(tunnel.claim(), tunnel.resource());
            case HandsRequest.RemoveAddress remove -> cancel(remove.claim(), remove.resource());
            case HandsRequest.Kill kill -> cancel(kill.claim(), kill.resource());
            case HandsRequest.Undo undo -> cancel(undo.claim(), undo.resource());
            default -> Optional.empty();
        };
    }

    private Optional<Start> register(Claim claim, String resource) {
        var start = new Start(claim, resource);
        unanswered.add(start);
        return Optional.of(start);
    }

    private Optional<Start> cancel(Claim claim, String resource) {
        for (var start : unanswered) {
            if (start.resource.equals(resource) && start.claim.equals(claim)) {
                start.cancelled = true;
            }
        }
        return Optional.empty();
    }

    /// Refuses once a stop has arrived.
    final class Start implements Check {
        private final Claim claim;
        private final String resource;
        private volatile boolean cancelled;

        private Start(Claim claim, String resource) {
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

        void answered() {
            unanswered.remove(this);
        }
    }
}
