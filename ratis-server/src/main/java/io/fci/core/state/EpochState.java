package io.fci.core.state;

import java.util.Optional;

/// What holds for a group only until its present epoch ends.
///
/// @param takeover a policy that the group had earlier in this epoch, if that is stronger than the specified one
/// @param obstacle why the owner's guard would stop the group at expiry although its [SuspensionTerms] allow a
///        suspension
public record EpochState(Optional<Takeover> takeover, Optional<StopReason> obstacle) {
    public static final EpochState NONE = new EpochState(Optional.empty(), Optional.empty());
}
