package io.fci.guard.executor.ownership;

import io.fci.guard.executor.ownership.Authorization.Purpose;
import io.fci.guard.protocol.Claim;
import java.util.Optional;
import java.util.function.Consumer;

/// Issues an [Authorization] for each attempt to change the machine.
///
/// @param readKillRecord marks the epoch as killed if the launcher has recorded a kill
public record Authority(LeaseGrant lease, EpochTable epochs, Consumer<OpenEpoch> readKillRecord) {
    /// @param start present if the request starts a resource
    public Authorization forRequest(Claim claim, Requester requester, Optional<PendingStarts.Start> start) {
        return new Authorization(this, Purpose.REQUEST, claim.incarnation(), Optional.of(claim), requester, start);
    }

    public Authorization forTakeover(long incarnation, Requester requester) {
        return new Authorization(this, Purpose.REQUEST, incarnation, Optional.empty(), requester, Optional.empty());
    }

    /// For the guard's own work on a running group.
    public Authorization forUpkeep(Claim claim) {
        return forGuard(Purpose.UPKEEP, claim.incarnation(), Optional.of(claim));
    }

    /// For restoring the addresses of a suspended group.
    public Authorization forRestore(Claim claim) {
        return forGuard(Purpose.RESTORE, claim.incarnation(), Optional.of(claim));
    }

    /// For restoring the lease files and the gate.
    public Authorization forRestore(long incarnation) {
        return forGuard(Purpose.RESTORE, incarnation, Optional.empty());
    }

    private Authorization forGuard(Purpose purpose, long incarnation, Optional<Claim> claim) {
        return new Authorization(this, purpose, incarnation, claim, Requester.GUARD, Optional.empty());
    }
}
