package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// A limit was reached, such as the size of a request or the number of groups or watches. This call changed nothing.
public final class LimitException extends FciException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public LimitException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public LimitException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    LimitException(Failure failure) {
        super(failure);
    }
}
