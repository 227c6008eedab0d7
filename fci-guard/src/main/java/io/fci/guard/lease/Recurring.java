package io.fci.guard.lease;

import io.fci.guard.protocol.Profile;

/// Something that is to be done once per renewal interval. Of what fell due while the thread was late only the newest counts: nothing
/// is done twice to catch up.
final class Recurring {
    private final long intervalNanos;
    private long next;

    Recurring(Profile profile) {
        this(profile.renewNanos());
    }

    Recurring(long intervalNanos) {
        this.intervalNanos = intervalNanos;
    }

    long next() {
        return next;
    }

    /// It is due from then on.
    void dueFrom(long nanos) {
        next = nanos;
    }

    /// Makes it due now if it would be within that time.
    void advance(long now, long withinNanos) {
        if (next > now && next - now < withinNanos) {
            next = now;
        }
    }

    /// Whether it is to be done now. If so, it is due again an interval later.
    boolean isDue(long now) {
        if (now < next) {
            return false;
        }
        long following = next + intervalNanos;
        next = following > now ? following : now + intervalNanos;
        return true;
    }
}
