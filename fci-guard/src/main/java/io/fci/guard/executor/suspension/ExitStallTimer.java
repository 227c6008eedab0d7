package io.fci.guard.executor.suspension;

/// Decides when a reboot would help against killed tasks that cannot act but do not exit (A5). Tasks that use a CPU
/// are still releasing memory. Without a quorum, the fault is probably common to all nodes, and their storage with it.
final class ExitStallTimer {
    static final long LIMIT_NANOS = 30_000_000_000L;
    /// A longer gap between two readings is a pause of the machine, in which no task could exit either.
    private static final long MAX_GAP_NANOS = 1_000_000_000;

    private long cpuMicros = -1;
    private long readNanos;
    private long stalledNanos;

    /// @param usedMicros the CPU time of the tasks' cgroups
    /// @return whether the limit has passed
    boolean update(long now, long usedMicros, boolean quorumAnswers) {
        stalledNanos = usedMicros == cpuMicros && quorumAnswers
                ? stalledNanos + Math.min(now - readNanos, MAX_GAP_NANOS)
                : 0;
        cpuMicros = usedMicros;
        readNanos = now;
        return stalledNanos >= LIMIT_NANOS;
    }
}
