package io.fci.guard.lease;

import java.util.OptionalLong;

/// Keeps a node frozen that has been suspended for longer than a recovered cluster waits (B2). The guards of the former
/// cluster can still give each other leases, so only the log can show that the incarnation is current.
final class Parking {
    static final long MAX_CONFIRMATION_AGE_NANOS = 5_000_000_000L;
    static final long CONFIRMATION_TIMEOUT_NANOS = 20_000_000_000L;
    private static final long REQUEST_NANOS = 500_000_000;

    private OptionalLong since = OptionalLong.empty();
    /// Since when the daemon has been asked without a break.
    private long askedSince;
    private long nextRequest = Long.MIN_VALUE;

    boolean isParked() {
        return since.isPresent();
    }

    void park(long now) {
        since = OptionalLong.of(since.orElse(now));
    }

    /// The age of earlier requests is unknown from now on.
    void clockStopped(long now) {
        if (isParked()) {
            since = OptionalLong.of(now + 1);
        }
    }

    /// Whether the daemon has to be asked for a confirmation now.
    boolean isRequestDue(long now) {
        if (!isParked() || now < nextRequest) {
            return false;
        }
        askedSince = now - MAX_CONFIRMATION_AGE_NANOS > nextRequest ? now : askedSince;
        nextRequest = now + REQUEST_NANOS;
        return true;
    }

    /// Whether the daemon has left the requests unanswered for so long that other nodes should take the groups.
    boolean isOverdue(long now) {
        return isParked() && now < nextRequest + REQUEST_NANOS && now - askedSince >= CONFIRMATION_TIMEOUT_NANOS;
    }

    /// @param requestedNanos the daemon has read the log after this time
    void confirm(long now, long requestedNanos) {
        if (isParked() && requestedNanos >= since.getAsLong() && requestedNanos <= now
                && now - requestedNanos < MAX_CONFIRMATION_AGE_NANOS) {
            clear();
        }
    }

    void clear() {
        since = OptionalLong.empty();
    }
}
