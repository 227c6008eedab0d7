package io.fci.node;

import io.fci.resource.AgentFailed;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the guard whether a failed check is only a symptom of a lost lease, which a check can notice before the guard's
/// report arrives. If so, the guard's refusal is thrown, and the check is discarded.
final class LeaseConfirmation {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseConfirmation.class);
    private static final Set<Reason> GROUP_NOT_ACTIVE = Set.of(Reason.NO_LEASE, Reason.NOT_CURRENT, Reason.RELEASED);
    /// How an address and its routes fail when a link is down.
    private static final Set<Reason> LINK_FAILURES = Set.of(Reason.NO_INTERFACE, Reason.SYSTEM);
    /// Shorter than any renewal interval.
    private static final Duration POLL = Duration.ofMillis(5);

    private LeaseConfirmation() {}

    static void requireValid(Hands hands, GroupClaim claim) throws HandsRefused {
        left(hands, claim);
    }

    /// A link that is down may be down everywhere, and a long lease outlasts an address's patience. So such a failure
    /// counts only after the next renewal, which shows that the other nodes are there to take over.
    static void beforeFailure(Hands hands, GroupClaim claim, AgentFailed failure)
            throws HandsRefused, InterruptedException {
        var left = left(hands, claim);
        if (failure.reason().filter(LINK_FAILURES::contains).isEmpty()) {
            return;
        }
        // Bounded by the lease: it shrinks until the guard refuses.
        while (left.isPresent()) {
            var before = left.get();
            Thread.sleep(POLL);
            left = left(hands, claim).filter(now -> now.compareTo(before) < 0);
        }
    }

    /// Empty if the guard does not say, and the failure stands.
    private static Optional<Duration> left(Hands hands, GroupClaim claim) throws HandsRefused {
        try {
            return Optional.of(hands.left(claim));
        } catch (HandsRefused e) {
            if (GROUP_NOT_ACTIVE.contains(e.reason())) {
                throw e;
            }
            LOG.debug("Could not confirm the lease after a failed check: group={} error={}", claim.group(),
                    e.getMessage());
            return Optional.empty();
        }
    }
}
