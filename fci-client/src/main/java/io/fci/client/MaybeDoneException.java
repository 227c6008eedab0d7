package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// A mutation whose outcome is not known: it may have taken effect, or may still. Ask again with the same request id: it is
/// then done once, or refused for good. Another client must call [FciClient#requestFinalAnswer] first. If a retry was
/// refused and the cluster could not record that, the refusal is the [#reason] and the cause.
public final class MaybeDoneException extends UnavailableException {
    private static final long serialVersionUID = 1L;

    private final String requestId;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param requestId the value of [#requestId]
    public MaybeDoneException(String message, String requestId) {
        this(Failure.of(message), requestId);
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    /// @param requestId the value of [#requestId]
    public MaybeDoneException(String message, ErrorReason reason, Map<String, String> metadata, String requestId) {
        this(Failure.of(message, reason, metadata), requestId);
    }

    MaybeDoneException(Failure failure, String requestId) {
        super(failure);
        this.requestId = requestId;
    }

    public String requestId() {
        return requestId;
    }
}
