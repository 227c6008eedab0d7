package io.fci.guard.executor.ownership;

import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.HandsReason;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Whether the hands may act, for which incarnation and until when. Written by the lease thread only; read by every
/// thread right before it changes the world.
public final class Permission {
    private record Word(long incarnation, long deadlineNanos) {}

    private static final Word NONE = new Word(0, Long.MIN_VALUE);

    private volatile Word word = NONE;
    /// Null until somebody wants to be told.
    private volatile Thread told;

    public void until(long incarnation, long deadlineNanos) {
        word = new Word(incarnation, deadlineNanos);
        LockSupport.unpark(told);
    }

    public void withdraw() {
        word = NONE;
        LockSupport.unpark(told);
    }

    /// Who is woken by every change.
    void toldTo(Thread thread) {
        told = thread;
    }

    /// On [BootClock]; 0: it has no permission.
    long until(long incarnation) {
        var now = word;
        return now.incarnation == incarnation ? now.deadlineNanos : 0;
    }

    /// Whether a lease is held, of whichever incarnation.
    public boolean given() {
        return BootClock.now() < word.deadlineNanos;
    }

    public boolean valid(long incarnation) {
        var now = word;
        return now.incarnation == incarnation && BootClock.now() < now.deadlineNanos;
    }

    public void check(long incarnation) throws RefusedException {
        left(incarnation);
    }

    /// How many nanoseconds it lasts; refused when it does not.
    public long left(long incarnation) throws RefusedException {
        return left(incarnation, BootClock.now());
    }

    /// @param nanos of the clock that the deadline is of
    public long left(long incarnation, long nanos) throws RefusedException {
        var now = word;
        if (now.incarnation != incarnation) {
            throw new RefusedException(HandsReason.NOT_CURRENT,
                    "incarnation " + incarnation + " is not the one that this node holds a lease for"
                            + (now.incarnation == 0 ? " (it holds none)" : " (that is " + now.incarnation + ")"),
                    Map.of("incarnation", Long.toString(incarnation)));
        }
        long left = now.deadlineNanos - nanos;
        if (left <= 0) {
            throw new RefusedException(HandsReason.NO_LEASE,
                    "the lease of incarnation " + incarnation + " is not valid now",
                    Map.of("incarnation", Long.toString(incarnation)));
        }
        return left;
    }
}
