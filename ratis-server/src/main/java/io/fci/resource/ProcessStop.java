package io.fci.resource;

import io.fci.transport.guard.HandsRefused.Reason;
import java.util.Optional;

/// How a process is stopped: it is asked politely, and then everything in its cgroup is killed, because what the main process left behind
/// must not stay either. The simulator asks here, too.
public enum ProcessStop {
    /// It is told to end.
    ASK,
    /// For its end, and no longer than it may take.
    WAIT,
    /// Everything of it; then it is stopped.
    KILL;

    /// @param running whether there is anybody to ask
    public static ProcessStop first(boolean running) {
        return running ? ASK : KILL;
    }

    /// What follows when the guard does not ask it: that is no reason to leave it. Only when the guard has no time, the stop is tried again
    /// as a whole, so that no process is killed unasked because of that.
    ///
    /// @return empty: the stop failed
    public static Optional<ProcessStop> unasked(Reason why) {
        return why == Reason.BUSY ? Optional.empty() : Optional.of(KILL);
    }
}
