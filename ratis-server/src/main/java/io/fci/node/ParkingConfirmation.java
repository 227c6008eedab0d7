package io.fci.node;

import io.fci.consensus.ColdStart;
import io.fci.consensus.Journal;
import io.fci.core.liveness.OwnLife;
import io.fci.core.state.NodeName;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.protocol.ToGuard;
import io.fci.time.Clock;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the repeated requests of a parked guard (B2). The nodes of a former cluster can form a quorum and commit, so
/// the other members are first asked whether the cluster was recovered. Called by one thread; never blocks.
public final class ParkingConfirmation {
    private static final Logger LOG = LoggerFactory.getLogger(ParkingConfirmation.class);
    /// The guard asks twice a second while it has a lease. After a longer gap, a recovery may have happened since.
    private static final long GAP_NANOS = 5_000_000_000L;

    private final NodeName self;
    private final Journal journal;
    private final ColdStart members;
    private final Consumer<ToGuard> guard;
    private final Clock clock;
    private OptionalLong lastRequest = OptionalLong.empty();
    private long firstRequest;

    public ParkingConfirmation(NodeName self, Journal journal, ColdStart members, Consumer<ToGuard> guard,
            Clock clock) {
        this.self = self;
        this.journal = journal;
        this.members = members;
        this.guard = guard;
        this.clock = clock;
    }

    public void requested(ToDaemon.Parked request) {
        long now = clock.monotonicNanos();
        if (lastRequest.isEmpty() || now - lastRequest.getAsLong() > GAP_NANOS) {
            firstRequest = now;
            LOG.warn("Lease returned after the suspension limit, so the log must confirm it: incarnation={}",
                    request.incarnation());
        }
        lastRequest = OptionalLong.of(now);
        if (!members.hasAskedSince(firstRequest)) {
            return;
        }
        var _ = journal.barrier().whenComplete((state, failure) -> {
            if (failure != null) {
                LOG.debug("Parked incarnation not confirmed yet: error={}", failure.getMessage());
            } else if (OwnLife.isCurrent(state, self, request.incarnation())) {
                guard.accept(new ToGuard.Unpark(request.incarnation(), request.requestedNanos()));
            }
        });
    }
}
