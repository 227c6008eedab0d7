package io.fci.core.state;

import java.util.Optional;
import java.util.SortedSet;

/// What holds for a group only until its present epoch ends.
///
/// @param takeover a policy that the group had earlier in this epoch, if that is stronger than the specified one
/// @param obstacle why the owner's guard would stop the group at expiry although its [SuspensionTerms] allow a
///        suspension
/// @param watchdogUnits units with `WatchdogSec=`, which systemd keeps counting during a suspension
public record EpochState(Optional<Takeover> takeover, Optional<StopReason> obstacle,
        SortedSet<ResourceName> watchdogUnits) {
    public static final EpochState NONE = new EpochState(Optional.empty(), Optional.empty(), Sorted.emptySet());

    public EpochState {
        watchdogUnits = Sorted.copyOf(watchdogUnits);
    }

    public EpochState withTakeover(Optional<Takeover> next) {
        return new EpochState(next, obstacle, watchdogUnits);
    }

    public EpochState withObstacle(Optional<StopReason> next) {
        return new EpochState(takeover, next, watchdogUnits);
    }

    public EpochState withWatchdogUnits(SortedSet<ResourceName> next) {
        return new EpochState(takeover, obstacle, next);
    }
}
