package io.fci.core.preflight;

import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult.Failure;
import java.util.Optional;
import java.util.OptionalLong;

/// Turns the single checks of one requirement into a stable result. A failure is never delayed beyond its threshold.
/// A node that fails again soon after it recovered must pass for a hold-down time, which doubles with each relapse.
final class RequirementDamper {
    private static final long MAX_HOLD_MILLIS = 30_000;
    /// Passing for this long resets the hold-down.
    static final long STABLE_MILLIS = 60_000;
    private static final long FIRST_HOLD_MILLIS = 1_000;

    private final NodeRequirement requirement;
    private Optional<Failure> failure;
    private boolean known;
    private int failures;
    private int passes;
    private long passingSince;
    private OptionalLong recoveredAt = OptionalLong.empty();
    private long holdMillis;

    /// @param stored the failure in the log, so that a daemon restart does not skip the pass threshold
    RequirementDamper(NodeRequirement requirement, Optional<Failure> stored) {
        this.requirement = requirement;
        this.failure = stored;
    }

    boolean isKnown() {
        return known;
    }

    Optional<Failure> failure() {
        return failure;
    }

    /// @return whether the result has changed
    boolean record(Optional<Failure> check, long now) {
        failures = check.isPresent() ? Math.min(failures + 1, requirement.failures()) : 0;
        if (passes == 0) {
            passingSince = now;
        }
        passes = check.isEmpty() ? Math.min(passes + 1, requirement.passes()) : 0;
        if ((known && check.isPresent() == failure.isPresent()) || !isConfirmed(check, now)) {
            return false;
        }
        if (check.isPresent()) {
            boolean relapse = recoveredAt.isPresent() && now - recoveredAt.getAsLong() < STABLE_MILLIS;
            holdMillis = relapse ? Math.clamp(2 * holdMillis, FIRST_HOLD_MILLIS, MAX_HOLD_MILLIS) : 0;
        } else if (failure.isPresent()) {
            recoveredAt = OptionalLong.of(now);
        }
        failure = check;
        known = true;
        return true;
    }

    /// One success is enough for a node that has not failed, so that a new group starts at once.
    private boolean isConfirmed(Optional<Failure> check, long now) {
        return check.isPresent()
                ? failures >= requirement.failures()
                : failure.isEmpty() || (passes >= requirement.passes() && now - passingSince >= holdMillis);
    }
}
