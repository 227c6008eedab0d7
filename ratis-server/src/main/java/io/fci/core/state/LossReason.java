package io.fci.core.state;

/// Why a lease was suspended or has ended, or why a node has no working daemon. The guard's protocol has the same
/// constants. The names are stored.
public enum LossReason {
    UNKNOWN, NO_QUORUM, MACHINE_PAUSED, CLOCK_STOPPED, NO_FIRST_LEASE, DECLARED_LOST, REVOKED, REMOVED, SHUTDOWN,
    /// The failure of one of the node's processes.
    LAUNCHER_FAILED, GUARD_EXITED, DAEMON_FAILED,
    /// Trouble with the disk that holds the Raft log.
    LOG_DISK_STALLED, LOG_DISK_FULL, LOG_DISK_FAILED,
    /// The daemon replaced an incarnation that one voter refuses.
    REFUSED_BY_VOTER;

    /// The reason that a command may carry at the state's feature level.
    public LossReason at(State state) {
        return Feature.LOSS_REASONS.isIn(state) ? this : UNKNOWN;
    }
}
