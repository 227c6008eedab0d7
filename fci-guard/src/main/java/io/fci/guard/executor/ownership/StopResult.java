package io.fci.guard.executor.ownership;

import java.io.IOException;

/// Whether something is proven to have stopped. An unknown state is [NotStopped].
public sealed interface StopResult {
    static StopResult stopped() {
        return new Stopped();
    }

    /// Verified by reading the kernel's state, or by the success of a stop action.
    record Stopped() implements StopResult {}

    /// @param reason what is left, or why that is unknown
    record NotStopped(String reason) implements StopResult {}

    static StopResult unknown(IOException error) {
        return new NotStopped(String.valueOf(error.getMessage()));
    }

    default boolean isStopped() {
        return this instanceof Stopped;
    }
}
