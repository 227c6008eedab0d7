package io.fci.core.state;

/// Trouble that one node has reported, and that has no event yet because other nodes may report the same.
///
/// @param millis how long it lasted; 0 for an ended lease
/// @param detail of a disk stall
/// @param reportedAt cluster time
public record Interruption(Kind kind, NodeName node, LossReason reason, long millis, int frozenGroups, String detail,
        long reportedAt) {
    /// Covers the election after a common pause, and the retries of the slower nodes.
    private static final long COLLECT_MILLIS = 3_000;

    /// The names are stored.
    public enum Kind {
        LEASE_SUSPENDED, LEASE_ENDED, LOG_DISK_STALLED
    }

    /// The cluster time at which it becomes an event at the latest.
    public long due() {
        return reportedAt + COLLECT_MILLIS;
    }

    /// Whether one event reports both. The same pause suspends one lease and ends another.
    public boolean sharesEventWith(Interruption other) {
        return (kind == Kind.LOG_DISK_STALLED) == (other.kind == Kind.LOG_DISK_STALLED);
    }
}
