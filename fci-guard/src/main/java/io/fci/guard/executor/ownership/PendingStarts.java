package io.fci.guard.executor.ownership;

import io.fci.guard.protocol.Claim;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Lets a stop cancel the unanswered requests that start its resource. Requests run in parallel, so a stop could
/// otherwise succeed during a conflict probe or file check, and the address or process would appear after it.
/// Both methods must be called in the order in which the requests arrive.
public final class PendingStarts {
    private final Set<Start> unanswered = ConcurrentHashMap.newKeySet();

    public Start register(Claim claim, String resource) {
        var start = new Start(claim, resource);
        unanswered.add(start);
        return start;
    }

    public void cancel(Claim claim, String resource) {
        for (var start : unanswered) {
            if (start.resource.equals(resource) && start.claim.equals(claim)) {
                start.cancelled = true;
            }
        }
    }

    public final class Start {
        private final Claim claim;
        private final String resource;
        private volatile boolean cancelled;

        private Start(Claim claim, String resource) {
            this.claim = claim;
            this.resource = resource;
        }

        String resource() {
            return resource;
        }

        boolean isCancelled() {
            return cancelled;
        }

        public void answered() {
            unanswered.remove(this);
        }
    }
}
