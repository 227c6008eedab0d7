package io.fci.guard.protocol;

/// Why the guard stops a group, or would stop it at expiry, although its incarnation continues. Guards of different
/// releases exchange these names.
public enum GroupStopReason {
    /// Its [GroupTerms] have a limit of 0.
    NOT_SUSPENDABLE,
    /// It was suspended for longer than its limit.
    LIMIT_EXCEEDED,
    /// A freezer could not be written, or the freeze was not verified within the reaction time.
    FREEZE_FAILED,
    /// The kernel continues io_uring operations of a frozen process.
    IO_URING,
    /// It has a scope, a container or a service whose cgroup another program can thaw.
    FOREIGN_CGROUP,
    /// A service that it requested from systemd or Docker is active, and would outlive the lease. Only an obstacle.
    OUTSIDE_SERVICE,
    /// It has started work that the guard can neither find nor stop, such as a job of `at`. Only an obstacle.
    UNTRACKED_WORK,
    /// The node has a watchdog, which resets the machine without a lease.
    WATCHDOG,
    /// The node runs without cgroups, or without a launcher.
    NO_FREEZER,
    /// The guard was late, so the launcher killed the group.
    KILLED_BY_LAUNCHER,
    /// The node has no working daemon, and the leader has asked for the group.
    HANDED_OVER
}
