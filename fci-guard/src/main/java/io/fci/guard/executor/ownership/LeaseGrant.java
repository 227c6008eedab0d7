package io.fci.guard.executor.ownership;

import io.fci.guard.linux.BootClock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/// What the executor knows of the lease. Only the lease thread writes it; any thread reads it, without a lock.
public final class LeaseGrant {
    /// @param incarnation 0: none
    /// @param suspended from [#suspend] until [#resume], even if the lease has been renewed meanwhile
    /// @param term changes with every interruption, so the lease was valid between two valid states of the same term
    /// @param pauseAtNanos the time from which timers do not count
    /// @param pausedNanos how much time they have skipped before
    public record State(long incarnation, long deadlineNanos, boolean suspended, long term, long pauseAtNanos,
            long pausedNanos) {
        /// Whether the lease is valid and not suspended.
        public boolean isActive(long now) {
            return now < deadlineNanos && !suspended;
        }

        private long paused(long now) {
            return now > pauseAtNanos ? pausedNanos + now - pauseAtNanos : pausedNanos;
        }
    }

    private final LongSupplier clock;
    private final DeadlineDemand deadlineDemand = new DeadlineDemand();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile State state = new State(0, Long.MIN_VALUE, false, 0, Long.MAX_VALUE, 0);
    private volatile boolean quorumAnswers;
    /// Pauses before this time are already in [State#pausedNanos].
    private long accountedNanos = Long.MIN_VALUE;

    public LeaseGrant() {
        this(BootClock::now);
    }

    public LeaseGrant(LongSupplier clock) {
        this.clock = clock;
    }

    /// Sets the deadline, which moves earlier after a stopped clock. This does not end a suspension.
    public void until(long incarnation, long deadlineNanos) {
        var old = state;
        long now = now();
        boolean same = incarnation == old.incarnation();
        boolean extended = same && now < old.deadlineNanos() && deadlineNanos >= old.deadlineNanos();
        long term = extended ? old.term() : old.term() + 1;
        publish(same && old.suspended()
                ? new State(incarnation, deadlineNanos, true, term, old.pauseAtNanos(), old.pausedNanos())
                : running(incarnation, deadlineNanos, term, now));
    }

    /// Whether a quorum of guards replies, with or without a lease.
    public boolean quorumAnswers() {
        return quorumAnswers;
    }

    public void quorumAnswers(boolean answers) {
        quorumAnswers = answers;
    }

    public void suspend(long sinceNanos) {
        var old = state;
        if (old.incarnation() != 0) {
            publish(new State(old.incarnation(), old.deadlineNanos(), true, old.term() + 1,
                    Math.min(old.pauseAtNanos(), Math.max(sinceNanos, accountedNanos)), old.pausedNanos()));
        }
    }

    public void resume() {
        var old = state;
        if (old.suspended()) {
            publish(running(old.incarnation(), old.deadlineNanos(), old.term() + 1, now()));
        }
    }

    /// The incarnation has ended.
    public void withdraw() {
        publish(new State(0, Long.MIN_VALUE, false, state.term() + 1, Long.MAX_VALUE, state.paused(now())));
    }

    private State running(long incarnation, long deadlineNanos, long term, long now) {
        accountedNanos = now;
        return new State(incarnation, deadlineNanos, false, term, Math.max(deadlineNanos, now), state.paused(now));
    }

    private void publish(State next) {
        state = next;
        listeners.forEach(Runnable::run);
    }

    /// The listener runs on the lease thread, and must not block.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public DeadlineDemand deadlineDemand() {
        return deadlineDemand;
    }

    public State state() {
        return state;
    }

    /// The clock of the deadline.
    public long now() {
        return clock.getAsLong();
    }

    /// The clock of the executor's timers. It stops at the deadline, even before the lease thread has noticed that,
    /// and continues when the lease resumes or the incarnation ends.
    public long timerNanos() {
        var current = state;
        long now = now();
        return now - current.paused(now);
    }
}
