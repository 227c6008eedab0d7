package io.fci.guard.lease;

import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import java.util.List;

/// The effects that suspend, resume or stop single groups. The executor answers with a [MachineEvent].
///
/// The lease thread itself writes the freezers and kills, in the order of the effects. All other work is queued for a
/// worker. A `suspension` numbers the suspensions of one guard, so that a late event changes nothing.
public sealed interface MachineEffect extends Effect {
    /// Requests wait from now on, and the executor's timers do not count the time after `sinceNanos`.
    record HoldRequests(long sinceNanos) implements MachineEffect {}

    /// Requests and timers continue. Addresses are announced, because the gate is open again.
    record ReleaseRequests() implements MachineEffect {}

    /// Writes the guard's freezers of the group. A failure is reported as [MachineEvent.MustKill].
    record Freeze(Claim group) implements MachineEffect {}

    /// A failure is reported as [MachineEvent.MustKill].
    record Thaw(Claim group) implements MachineEffect {}

    /// Closes the epoch to requests, then freezes and kills the group. A worker verifies the kill within the reaction
    /// time or fences the node, removes the addresses, runs the stop actions and reports [MachineEvent.Stopped].
    record KillGroup(Claim group, GroupStopReason reason) implements MachineEffect {}

    /// Kills the processes that no group's freezer covers, and those that systemd has spawned into a frozen slice.
    /// Repeated while the lease is expired.
    record KillStrays() implements MachineEffect {}

    /// A worker checks that each group is frozen and has no io_uring, until the groups are thawed or killed. It reports
    /// [MachineEvent.FreezeVerified] or [MachineEvent.FreezeUnsafe].
    record VerifyFreeze(long suspension, List<Claim> groups) implements MachineEffect {}

    /// A worker waits for the gate to close, then removes all addresses and routes. Sockets stay open.
    record RemoveAddresses() implements MachineEffect {}

    /// Under the renewed lease, a worker restores the missing addresses and routes, then the lease files. It reports
    /// [MachineEvent.Restored], unless the lease expires again first.
    record Restore(long suspension) implements MachineEffect {}

    /// A worker closes the epoch to requests, stops the group gracefully by its terms, and reports
    /// [MachineEvent.Stopped]. An epoch that is not open is closed at once. Repeating the effect changes nothing.
    record HandOver(Claim group) implements MachineEffect {}
}
