package io.fci.resource;

import io.fci.transport.guard.HandsRefused;
import java.util.Optional;

/// The resource did not do what it should; the message is a sentence for people.
public final class AgentFailed extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Optional<HandsRefused.Reason> reason;

    public AgentFailed(String message) {
        this(message, Optional.empty());
    }

    /// @param reason for programs
    public AgentFailed(String message, Optional<HandsRefused.Reason> reason) {
        super(message);
        this.reason = reason;
    }

    public Optional<HandsRefused.Reason> reason() {
        return reason;
    }

    /// What the guard refused for this reason is a failure of the resource; for any other it is thrown as it came.
    static AgentFailed when(HandsRefused.Reason reason, HandsRefused refused) throws HandsRefused {
        if (refused.reason() != reason) {
            throw refused;
        }
        return new AgentFailed(refused.getMessage(), Optional.of(reason));
    }
}
