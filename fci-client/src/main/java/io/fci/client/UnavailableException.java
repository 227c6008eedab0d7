package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.Map;

/// No node could answer within the budget. Of a mutation it is always [NotDoneException] or
/// [MaybeDoneException], which say whether it may have been done. [#getSuppressed] has the last failure of each
/// endpoint.
public sealed class UnavailableException extends FciException
        permits NotDoneException, MaybeDoneException, ClientClosedException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public UnavailableException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    public UnavailableException(String message, ErrorReason reason, Map<String, String> metadata) {
        this(Failure.of(message, reason, metadata));
    }

    UnavailableException(Failure failure) {
        super(failure);
    }

    /// A node answered, but said that it cannot decide or confirm anything now; local reads still work there.
    public boolean reasonIsQuorum() {
        return reason() == ErrorReason.ERROR_REASON_NO_QUORUM || reason() == ErrorReason.ERROR_REASON_NO_LEADER;
    }
}
