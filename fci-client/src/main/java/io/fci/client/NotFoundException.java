package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// There is no such group, node or operation.
public final class NotFoundException extends FciException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public NotFoundException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public NotFoundException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    NotFoundException(Failure failure) {
        super(failure);
    }
}
