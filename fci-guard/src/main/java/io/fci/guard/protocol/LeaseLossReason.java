package io.fci.guard.protocol;

/// Why a lease was suspended or has ended, or why a node's groups have no daemon.
public enum LeaseLossReason {
    /// Reported by a guard of another release, or not reported at all.
    UNKNOWN(0),
    /// The guard kept renewing, and no quorum acknowledged in time.
    NO_QUORUM(1),
    /// The guard did not run for most of a lease, although its clock did: the machine was paused or overloaded.
    MACHINE_PAUSED(2),
    /// The machine's clock stopped while the clock of an acceptor kept running.
    CLOCK_STOPPED(3),
    NO_FIRST_LEASE(4),
    /// The log has ended the incarnation.
    DECLARED_LOST(5),
    REVOKED(6),
    /// The node is no longer a member.
    REMOVED(7),
    SHUTDOWN(8),
    /// The launcher has exited or hangs.
    LAUNCHER_FAILED(9),
    GUARD_EXITED(10),
    /// The daemon has exited, hangs or cannot start.
    DAEMON_FAILED(11),
    LOG_DISK_STALLED(12),
    LOG_DISK_FULL(13),
    LOG_DISK_FAILED(14),
    /// One voter refuses the incarnation permanently, so the daemon has replaced it.
    REFUSED_BY_VOTER(15),
    /// Reported by the next guard.
    SELF_FENCED(16);

    /// Guards of different releases exchange this number, so it never changes.
    private final int code;

    LeaseLossReason(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static LeaseLossReason ofCode(int code) {
        for (var reason : values()) {
            if (reason.code == code) {
                return reason;
            }
        }
        return UNKNOWN;
    }
}
