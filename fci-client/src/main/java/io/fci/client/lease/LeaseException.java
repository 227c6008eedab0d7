package io.fci.client.lease;

/// The lease file cannot be used, so the process must not act as the owner.
public final class LeaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Why the lease file cannot be used.
    public enum Reason {
        /// `FCI_LEASE_FILE` is not set: FCI did not start this process.
        NOT_MANAGED,
        /// The file does not exist: ownership has ended, or this process cannot see the node's run directory.
        MISSING,
        /// The file exists, but cannot be opened.
        UNREADABLE,
        /// The file is not a lease file, or belongs to another epoch than `FCI_EPOCH`.
        MALFORMED,
        /// The clock in which the deadline is written cannot be read.
        NO_CLOCK
    }

    private final Reason reason;

    /// Public so that tests can simulate the failure.
    public LeaseException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    LeaseException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /// The cause, for programs. The message is for people.
    public Reason reason() {
        return reason;
    }
}
