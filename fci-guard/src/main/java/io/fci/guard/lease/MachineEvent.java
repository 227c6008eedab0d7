package io.fci.guard.lease;

import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import java.util.List;

/// The executor's reports to the lease thread; see [MachineEffect].
public sealed interface MachineEvent {
    record FreezeVerified(long suspension, List<Claim> groups) implements MachineEvent {}

    /// The group is killed unless that suspension is over.
    record FreezeUnsafe(long suspension, Claim group, GroupStopReason reason) implements MachineEvent {}

    /// A freezer could not be written, or the launcher has recorded a kill.
    record MustKill(Claim group, GroupStopReason reason) implements MachineEvent {}

    record Restored(long suspension) implements MachineEvent {}

    /// Nothing of the group is left, its stop actions have succeeded, and its epoch is closed.
    record Stopped(Claim group, GroupStopReason reason) implements MachineEvent {}

    /// Whether the ended incarnation's tasks cannot act and no stop action is owed, so that a reset would not help.
    record TeardownHarmless(boolean harmless) implements MachineEvent {}

    record TeardownBlocked(String reason) implements MachineEvent {}

    /// The state of the launcher's freezer. Reported about twice a second while it is frozen, and once when it thaws.
    record NodeFreezer(boolean frozen) implements MachineEvent {}
}
