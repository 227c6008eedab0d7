package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// Well formed, but not in this state of the cluster: no node may run it, it is online, the owner changed.
public final class PreconditionException extends FciException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public PreconditionException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public PreconditionException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    PreconditionException(Failure failure) {
        super(failure);
    }
}
