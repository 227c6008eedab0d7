package io.fci.core.state;

/// A problem that a node found when it probed a resource.
///
/// @param message follows the node's name: "has /dev/sdb mounted at /srv"
public record ProbeFinding(ResourceName resource, Kind kind, String message) {
    public static final int MAX_PER_NODE = 4;
    public static final int MAX_MESSAGE_LENGTH = 300;

    /// Ordered by severity, so that truncating a sorted list never drops the only finding that blocks a start.
    public enum Kind {
        /// The resource is active on the node, outside its group.
        ACTIVE,
        /// The probe failed, and no earlier probe showed that the resource is stopped.
        UNKNOWN,
        /// A periodic probe failed after an earlier one showed that the resource is stopped. This blocks nothing,
        /// because one sick standby would otherwise prevent a failover to a healthy one.
        PROBE_FAILED,
        /// The resource runs on the owner with a process that a lease expiry would not kill.
        UNCONTAINED
    }

    /// Truncates the message to the length that the state stores.
    public static ProbeFinding of(ResourceName resource, Kind kind, String message) {
        if (message.length() <= MAX_MESSAGE_LENGTH) {
            return new ProbeFinding(resource, kind, message);
        }
        int end = MAX_MESSAGE_LENGTH - 3;
        return new ProbeFinding(resource, kind,
                message.substring(0, Character.isLowSurrogate(message.charAt(end)) ? end - 1 : end) + "...");
    }

    /// Whether the two differ at most in their messages.
    public boolean isSameProblem(ProbeFinding other) {
        return resource.equals(other.resource) && kind == other.kind;
    }

    public boolean blocksStart() {
        return kind == Kind.ACTIVE || kind == Kind.UNKNOWN;
    }
}
