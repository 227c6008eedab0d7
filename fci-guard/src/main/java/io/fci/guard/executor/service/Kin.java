package io.fci.guard.executor.service;

import io.fci.guard.linux.Child;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// The processes of a resource, and what it takes to follow them.
interface Kin {
    /// All of them.
    Set<Integer> members() throws IOException;

    /// Notices the end of a process.
    void watch(Child process, Consumer<Child.Ending> ended);

    /// To be told when another process has become the main one.
    void handedOver();

    /// Once, a little later, unless it is cancelled.
    Future<?> after(int millis, Runnable what);

    /// The clock of timeouts and watchdogs, which pauses during a suspension.
    long timerNanos();

    /// Like [#after], by that clock.
    Future<?> timeout(int millis, Runnable what);

    /// Logs a warning about this resource, with one more field.
    void warn(String message, String key, Object value);

    /// The process with that number, if it is one of them.
    default Optional<Child> hold(int pid) throws IOException {
        var held = Child.strange(pid);
        // Only now the number is its own.
        if (held.isPresent() && !members().contains(pid)) {
            held.get().close();
            return Optional.empty();
        }
        return held;
    }
}
