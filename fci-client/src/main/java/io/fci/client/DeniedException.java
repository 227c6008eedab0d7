package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// The node does not accept the caller. With the reason `ROLE_NEEDED`, [#metadata] has the `role` that the caller holds
/// and the one that is `needed`. With `NO_CREDENTIALS`, its key was revoked or has expired.
public final class DeniedException extends FciException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public DeniedException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public DeniedException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    DeniedException(Failure failure) {
        super(failure);
    }
}
