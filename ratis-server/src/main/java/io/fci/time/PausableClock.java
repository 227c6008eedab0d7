package io.fci.time;

import java.time.Duration;

/// The clock of the daemon's own timeouts. It stands still while this node's groups are suspended, or may be.
///
/// After a pause of the whole machine, timers fire before the guard can report the suspension. So the clock does not
/// wait for that report: it runs only until one lease after the guard's last message. Without a connected guard it runs
/// like the underlying clock. Thread-safe.
public final class PausableClock implements Clock {
    /// For a guard that is only silent. A reported suspension has no bound, because a copy stays frozen for any time
    /// and a timeout would kill it at the thaw. It ends at the latest with the guard or the connection.
    static final Duration MAX_PAUSE = Duration.ofMinutes(11);

    /// How often a waiting thread needs to look at a clock that stands still.
    private static final long PAUSED_POLL_NANOS = 20_000_000;

    private final Clock base;
    private boolean connected;
    private boolean suspended;
    /// When the clock stops or has stopped, by the underlying clock. Only meaningful while connected.
    private long stopsAt;
    /// The length of the pauses that are over.
    private long pausedBefore;

    /// A blocking call with a time limit.
    public interface TimedWait {
        /// @return false if the time ran out
        boolean await(long nanos) throws InterruptedException;
    }

    public PausableClock(Clock base) {
        this.base = base;
    }

    /// The guard has sent a message.
    ///
    /// @param leaseNanos how long groups can run at most if it sends no other
    public synchronized void heard(long leaseNanos) {
        if (!suspended) {
            long now = base.monotonicNanos();
            pausedBefore = pausedNanos(now);
            connected = true;
            stopsAt = now + leaseNanos;
        }
    }

    /// The guard reports a suspension.
    public synchronized void suspend() {
        if (!suspended) {
            // A pause of the whole machine is reported only afterwards, and all of it counts.
            suspended = true;
            long now = base.monotonicNanos();
            pausedBefore = pausedNanos(now);
            connected = true;
            stopsAt = now;
        }
    }

    /// The lease has returned or ended, or the guard is gone. The clock runs freely until [#heard].
    public synchronized void resume() {
        pausedBefore = pausedNanos();
        connected = false;
        suspended = false;
    }

    @Override
    public synchronized long monotonicNanos() {
        long now = base.monotonicNanos();
        return now - pausedNanos(now);
    }

    /// The clock that never stands still.
    public Clock base() {
        return base;
    }

    @Override
    public long wallMillis() {
        return base.wallMillis();
    }

    /// How far this clock is behind the underlying one.
    public synchronized long pausedNanos() {
        return pausedNanos(base.monotonicNanos());
    }

    private long pausedNanos(long now) {
        return pausedBefore + (connected ? Math.clamp(now - stopsAt, 0, maxPauseNanos()) : 0);
    }

    private long maxPauseNanos() {
        return suspended ? Long.MAX_VALUE : MAX_PAUSE.toNanos();
    }

    /// Whether the clock has stood still since [#pausedNanos()] returned `mark`.
    public synchronized boolean pausedSince(long mark) {
        return isPaused() || pausedNanos() != mark;
    }

    private boolean isPaused() {
        long stopped = base.monotonicNanos() - stopsAt;
        return connected && stopped >= 0 && stopped < maxPauseNanos();
    }

    /// How long to block in order to wait for `nanos` of this clock, without spinning while it stands still.
    public synchronized long blockingNanos(long nanos) {
        return Math.max(nanos, isPaused() ? PAUSED_POLL_NANOS : 0);
    }

    /// Repeats the wait until it succeeds or `limit` has passed on this clock.
    ///
    /// @return false if the time ran out
    public boolean await(Duration limit, TimedWait wait) throws InterruptedException {
        long deadline = monotonicNanos() + limit.toNanos();
        while (true) {
            long mark = pausedNanos();
            if (wait.await(blockingNanos(deadline - monotonicNanos()))) {
                return true;
            }
            if (!pausedSince(mark)) {
                return false;
            }
        }
    }
}
