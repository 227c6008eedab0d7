package io.fci.guard.executor.ownership;

import io.fci.guard.host.Authorizer;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsReason;
import java.io.IOException;
import java.util.Optional;
import java.util.function.LongSupplier;

/// The only way to open an epoch: a request's side of the handshake in [DeadlineDemand]. It never waits, so the
/// simulator runs it too. The caller closes it once, whatever the result.
public final class EpochOpening implements AutoCloseable {
    public static final long POLL_NANOS = 100_000;
    private static final long TIMEOUT_NANOS = 1_000_000_000;

    private final DeadlineDemand demand;
    private final LongSupplier clock;
    private final long endNanos;

    public EpochOpening(DeadlineDemand demand, LongSupplier clock) {
        this.demand = demand;
        this.clock = clock;
        this.endNanos = clock.getAsLong() + TIMEOUT_NANOS;
        demand.beginOpen();
    }

    /// Whether the launcher has been sent the exact deadline. Refused if that takes too long.
    public boolean isReady() throws RefusedException {
        if (!demand.isRelaxed()) {
            return true;
        }
        if (clock.getAsLong() > endNanos) {
            throw new RefusedException(HandsReason.BUSY, "the launcher has not been given the lease's deadline");
        }
        return false;
    }

    /// @return empty if the caller must try again after [#POLL_NANOS]
    public Optional<OpenEpoch> tryOpen(AuthorizedSteps steps, Claim claim, GroupTerms terms, Authorizer authorizer)
            throws IOException, RefusedException {
        return isReady() ? Optional.of(steps.open(claim, terms, authorizer)) : Optional.empty();
    }

    @Override
    public void close() {
        demand.endOpen();
    }
}
