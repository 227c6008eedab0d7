package io.fci.guard.lease;

import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.GroupTerms;
import java.util.Optional;

/// An epoch that is open on this node. The executor lists it before it authorises any start, so the lease thread finds
/// every group that can have a process.
///
/// @param obstacle why this machine cannot suspend the group, whatever its terms allow
public record OpenGroup(Claim claim, GroupTerms terms, Optional<GroupStopReason> obstacle) {
    /// Why the group is killed when the lease expires; empty: it is suspended.
    public Optional<GroupStopReason> killAtExpiry() {
        return terms.suspendLimitMillis() == 0 ? Optional.of(GroupStopReason.NOT_SUSPENDABLE) : obstacle;
    }

    /// Whether the launcher leaves it frozen at first. With a limit of 0, that is only for the guard's scan (A3).
    public boolean isFrozenBeforeKill() {
        return obstacle.isEmpty() && (terms.suspendLimitMillis() > 0 || terms.needsOnlyQuiet());
    }
}
