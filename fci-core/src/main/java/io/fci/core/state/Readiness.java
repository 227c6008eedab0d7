package io.fci.core.state;

import java.util.Optional;

/// When a process that was started is ready: what depends on it starts then. Health checks come on top of it.
public sealed interface Readiness {
    /// As soon as it runs.
    record Started() implements Readiness {}

    /// When its program says so, as `sd_notify` does.
    ///
    /// @param watchdogMillis how long it may say nothing from then on before it has failed; 0: for ever
    record Notified(long watchdogMillis) implements Readiness {}

    /// When the process that was started has ended well and left one in the background that serves.
    ///
    /// @param pidFile absolute path of a file that says which one that is, also when it hands over to a successor; empty: the only one that
    ///        is left
    record Forked(Optional<String> pidFile) implements Readiness {}

    /// When its program has done its work and ended well. Nothing of it has to run from then on.
    record Completed() implements Readiness {}
}
