package io.fci.core.liveness;

/// Checks that no acceptor still acknowledges an incarnation that an earlier guard of this node held. A new guard knows
/// that nothing of that incarnation runs on its own machine, but this machine may be a clone of one that still runs.
///
/// An acceptor whose wait has expired refuses the incarnation permanently when it is asked. The check counts questions
/// instead of time, because a paused daemon asks none.
final class PredecessorCheck {
    static final long INTERVAL_MILLIS = 100;
    /// Any of them may be lost.
    static final int QUESTIONS = 6;

    enum Step {
        ASK, WAIT, PASSED
    }

    private long incarnation;
    private int unopposed;
    private long nextMillis = Long.MIN_VALUE;

    /// Call only while a quorum answers this guard.
    Step next(long previous, long now) {
        if (previous != incarnation) {
            incarnation = previous;
            restart();
        }
        if (now < nextMillis) {
            return Step.WAIT;
        }
        if (unopposed >= QUESTIONS) {
            return Step.PASSED;
        }
        unopposed++;
        nextMillis = now + INTERVAL_MILLIS;
        return Step.ASK;
    }

    /// An acceptor has received a renewal of that incarnation within its wait.
    void acknowledged(long renewed) {
        if (renewed == incarnation) {
            restart();
        }
    }

    void restart() {
        unopposed = 0;
    }
}
