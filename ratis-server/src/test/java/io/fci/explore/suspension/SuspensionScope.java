package io.fci.explore.suspension;

import java.util.Set;

/// The faults that a search includes, and the rules that it omits.
public record SuspensionScope(Set<Option> options, Set<SuspensionRule> omitted) {
    public enum Option {
        /// The group has a mount, and its successor waits for proof.
        FENCED,
        NOT_SUSPENDABLE,
        /// See [SlowExitSteps].
        SLOW_EXIT,
        /// See [ParkingSteps].
        COPY,
        /// The owner stops together with its clock.
        CLOCK_STOPS,
        /// Acceptors restart and forget their refusals.
        RESTARTS,
        /// Guard and launcher may both hang past the deadline plus M: the first documented exception.
        BOTH_HANG,
        /// An unrevealed clock stop excuses nothing: the second documented exception.
        NO_EXCUSE
    }

    public static SuspensionScope of(Option... options) {
        return new SuspensionScope(Set.of(options), Set.of());
    }

    boolean is(Option option) {
        return options.contains(option);
    }

    boolean has(SuspensionRule rule) {
        return !omitted.contains(rule);
    }
}
