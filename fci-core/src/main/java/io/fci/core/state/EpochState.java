package io.fci.core.state;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/// What holds for a group only until its present epoch ends.
///
/// @param takeover a policy that the group had earlier in this epoch, if that is stronger than the specified one
/// @param obstacle why the owner's guard would stop the group at expiry although its [SuspensionTerms] allow a
///        suspension
/// @param watchdogUnits units with `WatchdogSec=`, which systemd keeps counting during a suspension
/// @param unitWarnings where its units behave differently on the owner than without FCI
public record EpochState(Optional<Takeover> takeover, Optional<StopReason> obstacle,
        SortedSet<ResourceName> watchdogUnits, List<String> unitWarnings) {
    public static final EpochState NONE = new EpochState(Optional.empty(), Optional.empty(), Sorted.emptySet(),
            List.of());
    private static final int MAX_WARNINGS = 4;
    private static final int MAX_WARNING_CHARACTERS = 500;

    public EpochState {
        watchdogUnits = Sorted.copyOf(watchdogUnits);
        unitWarnings = List.copyOf(unitWarnings);
    }

    public static List<String> bounded(List<String> warnings) {
        return warnings.stream().limit(MAX_WARNINGS)
                .map(text -> Message.text(text).within(MAX_WARNING_CHARACTERS).legacyText()).toList();
    }

    public EpochState withTakeover(Optional<Takeover> next) {
        return new EpochState(next, obstacle, watchdogUnits, unitWarnings);
    }

    public EpochState withObstacle(Optional<StopReason> next) {
        return new EpochState(takeover, next, watchdogUnits, unitWarnings);
    }

    public EpochState withUnits(SortedSet<ResourceName> next, List<String> warnings) {
        return new EpochState(takeover, obstacle, next, bounded(warnings));
    }
}
