package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// Somebody else was faster: the object changed, exists already, its name or address is taken, or an operation runs.
public final class ConflictException extends FciException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public ConflictException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public ConflictException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    ConflictException(Failure failure) {
        super(failure);
    }
}
