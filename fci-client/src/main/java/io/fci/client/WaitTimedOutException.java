package io.fci.client;

import io.fci.v1.Operation;

/// The operation had not ended when the wait was over. It goes on.
public final class WaitTimedOutException extends FciException {
    private static final long serialVersionUID = 1L;

    private final Operation operation;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param operation the value of [#operation]
    public WaitTimedOutException(String message, Operation operation) {
        super(Failure.of(message));
        this.operation = operation;
    }

    /// As it was last seen.
    public Operation operation() {
        return operation;
    }
}
