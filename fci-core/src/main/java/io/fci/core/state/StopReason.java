package io.fci.core.state;

/// Why a guard stops a group, or would stop it at expiry, although its incarnation continues. The guard's protocol has
/// the same constants. The names are stored.
public enum StopReason {
    NOT_SUSPENDABLE, LIMIT_EXCEEDED, FREEZE_FAILED, IO_URING, FOREIGN_CGROUP, WATCHDOG, NO_FREEZER, KILLED_BY_LAUNCHER,
    /// A service that a resource requested from systemd or Docker is active, and the guard does not stop it.
    OUTSIDE_SERVICE,
    /// A resource has started work that the guard can neither find nor stop. Lasts while the group stays on its node.
    UNTRACKED_WORK,
    /// The node has no working daemon, and the leader asked for the group.
    HANDED_OVER,
    /// The daemon missed the guard's report. The guard has no such constant.
    UNKNOWN;

    public boolean outlivesLease() {
        return this == OUTSIDE_SERVICE || this == UNTRACKED_WORK;
    }

    /// One clause about the group.
    public Message message() {
        var code = switch (this) {
            case NOT_SUSPENDABLE -> MessageCode.STOP_NOT_SUSPENDABLE;
            case LIMIT_EXCEEDED -> MessageCode.STOP_LIMIT_EXCEEDED;
            case FREEZE_FAILED -> MessageCode.STOP_FREEZE_FAILED;
            case IO_URING -> MessageCode.STOP_IO_URING;
            case FOREIGN_CGROUP, OUTSIDE_SERVICE, UNTRACKED_WORK -> MessageCode.STOP_FOREIGN_CGROUP;
            case WATCHDOG -> MessageCode.STOP_WATCHDOG;
            case NO_FREEZER -> MessageCode.STOP_NO_FREEZER;
            case KILLED_BY_LAUNCHER -> MessageCode.STOP_BY_LAUNCHER;
            case HANDED_OVER -> MessageCode.STOP_HANDED_OVER;
            case UNKNOWN -> MessageCode.STOP_UNKNOWN;
        };
        return code.of();
    }
}
