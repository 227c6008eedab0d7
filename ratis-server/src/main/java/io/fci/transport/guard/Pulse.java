package io.fci.transport.guard;

import io.fci.guard.protocol.Profile;
import java.time.Duration;

/// Whether the guard still speaks, told from its signs of life and looked at with their rhythm. Safe for use by any thread.
///
/// Silence begins after a number of looks, and a late look counts for a lease at most: a daemon that stood still itself
/// has looked only once meanwhile, and what the guard said lies unread in its socket.
final class Pulse {
    /// A heartbeat may be late by this many renewal intervals.
    private static final int TOLERATED_RENEWALS = 4;

    private boolean everHeard;
    private long lastNanos;
    private long quietNanos;
    private int looks;

    synchronized void heard(long now) {
        everHeard = true;
        lastNanos = now;
        quietNanos = 0;
        looks = 0;
    }

    /// How long the guard has said nothing; zero: it speaks, or was never heard.
    synchronized Duration look(long now, Profile profile) {
        quietNanos += Math.clamp(now - lastNanos, 0, profile.leaseNanos());
        lastNanos = now;
        if (looks <= TOLERATED_RENEWALS * profile.renewNanos() / profile.heartbeatNanos()) {
            looks++;
            return Duration.ZERO;
        }
        return everHeard ? Duration.ofNanos(Math.max(1, quietNanos)) : Duration.ZERO;
    }
}
