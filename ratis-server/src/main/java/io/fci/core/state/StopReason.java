package io.fci.core.state;

/// Why a guard stops a group, or would stop it at expiry, although its incarnation continues. The guard's protocol has
/// the same constants. The names are stored.
public enum StopReason {
    NOT_SUSPENDABLE, LIMIT_EXCEEDED, FREEZE_FAILED, IO_URING, FOREIGN_CGROUP, WATCHDOG, NO_FREEZER, KILLED_BY_LAUNCHER,
    /// The node has no working daemon, and the leader asked for the group.
    HANDED_OVER,
    /// The daemon missed the guard's report. The guard has no such constant.
    UNKNOWN
}
