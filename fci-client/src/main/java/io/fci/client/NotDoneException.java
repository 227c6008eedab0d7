package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// A mutation that certainly did not take effect and never will: no node that was asked put it into the log. Safe to ask
/// again, also with another request id.
public final class NotDoneException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public NotDoneException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public NotDoneException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    NotDoneException(Failure failure) {
        super(failure);
    }
}
