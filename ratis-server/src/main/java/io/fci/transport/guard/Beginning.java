package io.fci.transport.guard;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// How it is known that a process that was started is ready.
public sealed interface Beginning {
    /// It is ready as soon as it runs.
    record Started() implements Beginning {}

    /// It says so itself, which [Hands#listen] hears.
    ///
    /// @param watchdog within which it has to say again and again that it lives; zero: it need not
    record Notified(Duration watchdog) implements Beginning {}

    /// It ends, and leaves one in the background that serves. [Hands#listen] hears when that is known.
    ///
    /// @param pidFile where its number is; empty: it is the only one
    record Forked(Optional<String> pidFile) implements Beginning {}

    /// It looks after a unit of the service manager, says when that is ready, as [Notified], and ends when that does.
    ///
    /// @param undo as of [Completed]: ends the unit
    record Attending(List<String> undo, Duration undoLimit) implements Beginning {
        public Attending {
            undo = List.copyOf(undo);
        }
    }

    /// It does its work and ends, and the resource stays until it is stopped. [Hands#listen] hears when that is done.
    ///
    /// @param undo program that takes it back, in the same environment; empty: a kill is enough
    /// @param undoLimit how long that may take when the guard has to do it by itself
    record Completed(List<String> undo, Duration undoLimit) implements Beginning {
        public Completed {
            undo = List.copyOf(undo);
        }
    }
}
