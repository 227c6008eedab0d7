package io.fci.client;

import io.fci.v1.ErrorReason;
import java.util.List;
import java.util.Map;

/// The request can never be done as it is.
public final class InvalidException extends FciException {
    private static final long serialVersionUID = 1L;

    private final transient List<Violation> violations;

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    public InvalidException(String message) {
        this(Failure.of(message));
    }

    /// Creates the exception, for example in a test of error handling.
    ///
    /// @param message the message
    /// @param reason the value of [#reason]
    /// @param metadata the value of [#metadata]
    /// @param violations the value of [#violations]
    public InvalidException(String message, ErrorReason reason, Map<String, String> metadata,
            List<Violation> violations) {
        super(Failure.of(message, reason, metadata));
        this.violations = List.copyOf(violations);
    }

    InvalidException(Failure failure) {
        super(failure);
        this.violations = failure.violations();
    }

    /// What is wrong where; empty when it is about no single field, and after deserialisation.
    public List<Violation> violations() {
        return violations == null ? List.of() : violations;
    }

    /// @param field path in the request: "group.spec.resources[0].ip_address.address"
    /// @param description one sentence
    public record Violation(String field, String description) {}
}
