package io.fci.guard.lease;

/// The state of a node's lease. [Holder] makes the transitions, and [LeaseStateMachine] acts on them.
///
/// | From | To | Trigger |
/// |---|---|---|
/// | NONE, ENDED | ACQUIRING | The guard adopts a newer incarnation. |
/// | ACQUIRING, SUSPENDED | HELD | A quorum acknowledges a renewal that gives a later deadline, which has not passed. |
/// | HELD | SUSPENDED | The lease, the gate or the launcher's deadline runs out, or a reply reveals a stopped clock. |
/// | SUSPENDED | ENDED | The suspension limit passes, which may be 0, or an acceptor refuses the incarnation. |
/// | ACQUIRING | ENDED | No quorum grants a first lease in time. |
/// | ACQUIRING, HELD, SUSPENDED | ENDED | The log, the daemon or a shutdown ends the incarnation, or the launcher fails. |
public enum LeaseState {
    /// The guard has not adopted an incarnation yet.
    NONE,
    /// The guard renews, but no quorum has acknowledged yet, so nothing may start.
    ACQUIRING,
    HELD,
    /// Nothing may start. Groups that can be suspended are frozen, and the others are killed at the deadline.
    SUSPENDED,
    /// The incarnation is over for good.
    ENDED;

    /// Whether groups of the incarnation may exist and continue.
    public boolean hasGroups() {
        return this == HELD || this == SUSPENDED;
    }
}
