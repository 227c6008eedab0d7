package io.fci.core.health;

/// The kinds of problems. Their names are part of the API, and `docs/health.md` lists them.
public enum ProblemCode {
    /// The answering node has lost contact with a quorum.
    NO_QUORUM(Severity.CRITICAL),
    /// The groups of the answering node are frozen.
    LEASE_SUSPENDED(Severity.CRITICAL),
    /// A second machine has the identity of a member.
    DUPLICATE_NODE(Severity.WARNING),
    /// A member has no lease.
    NODE_DOWN(Severity.WARNING),
    /// A member has never been up.
    NODE_NOT_JOINED(Severity.WARNING),
    /// A member is being fenced.
    NODE_FENCING(Severity.WARNING),
    /// A member has no working daemon.
    NODE_UNATTENDED(Severity.WARNING),
    /// A member's guard does not report, or the member does not follow the log.
    NODE_SILENT(Severity.WARNING),
    /// A drained node still owns groups.
    DRAIN_FAILED(Severity.WARNING),
    /// A device fails its test.
    FENCING_DEVICE_FAILED(Severity.WARNING),
    /// Another machine uses a group's address.
    ADDRESS_CONFLICT(Severity.CRITICAL),
    /// One of the two networks between nodes has failed.
    NETWORK_PATH_FAILED(Severity.WARNING),
    /// A promotion or demotion has not finished.
    VOTER_CHANGE(Severity.WARNING),
    /// Group definitions approach their limit.
    QUOTA_NEARLY_FULL(Severity.WARNING),
    /// The loss of one more voter would stop everything.
    QUORUM_AT_RISK(Severity.WARNING),
    /// A resource is left stopped, at least until its next retry.
    GROUP_FAILED(Severity.CRITICAL),
    /// No node may run the group, or a resource cannot be stopped.
    GROUP_BLOCKED(Severity.CRITICAL),
    /// The group waits for proof that its owner is off.
    GROUP_RECOVERING(Severity.CRITICAL),
    /// The group restarts after a failure, or its start is held back.
    GROUP_DOWN(Severity.CRITICAL),
    /// `fci apply` has stopped the group for an exchange of resources, and not started it yet.
    GROUP_STOPPED_BY_APPLY(Severity.CRITICAL),
    /// The owner is cut off from the clients' network.
    GROUP_UNREACHABLE(Severity.CRITICAL),
    /// A planned start, stop or move is under way.
    GROUP_CHANGING(Severity.WARNING),
    /// The owner has no working daemon.
    GROUP_UNMONITORED(Severity.WARNING),
    /// See [CrashLoops].
    CRASH_LOOP(Severity.WARNING),
    /// A resource has exited during maintenance.
    RESOURCE_EXITED(Severity.WARNING),
    /// No other node could take the group over.
    NO_STANDBY(Severity.WARNING),
    /// Too few copies of the group's data acknowledge commits.
    COMMITS_WAIT(Severity.CRITICAL),
    /// A copy is not in sync, or a group is not running on one of its nodes.
    COPY_INCOMPLETE(Severity.WARNING),
    /// The group stays on a node that fails a requirement.
    REQUIREMENT_FAILED(Severity.CRITICAL),
    /// A probe has failed, or found something outside the group.
    PROBE_FINDING(Severity.WARNING);

    /// The most urgent first.
    public enum Severity {
        CRITICAL, WARNING
    }

    private final Severity severity;

    ProblemCode(Severity severity) {
        this.severity = severity;
    }

    public Severity severity() {
        return severity;
    }
}
