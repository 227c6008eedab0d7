package io.fci.guard;

import io.fci.guard.lease.Walls;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.PipeEnd;
import io.fci.guard.linux.SteeredClock;
import io.fci.guard.protocol.Profile;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// What the guard says to its launcher: until when the launcher may let the groups live without hearing more. So they end
/// in time also when this guard is frozen or hangs. Used by the lease thread only; never blocks.
///
/// `D T`: end the groups at T, unless a later line says otherwise. T is in hundredths of a second of `/proc/uptime`, the one
/// clock that a shell can read, and is absolute: a line that is read late extends nothing.
/// `Q`: nothing is held. `A`: nothing new, said about once a second. A guard that holds nothing and says nothing for some
/// seconds is taken for stuck and replaced.
///
/// Which T that is: [Walls#launcherHundredths].
final class LauncherLine {
    private static final long ALIVE_NANOS = 1_000_000_000;

    private final Optional<PipeEnd> pipe;
    private final long reactionNanos;
    private final long behindNanos;
    private long newest;
    private long nextAlive;
    private boolean gone;
    // Written by the lease thread alone, read by others.
    private final AtomicLong unsaid = new AtomicLong();

    /// @param pipe empty: nobody started this guard who would listen
    /// @param behindNanos how far the launcher's clock is behind [SteeredClock]
    LauncherLine(Optional<PipeEnd> pipe, Profile profile, long behindNanos) {
        this.behindNanos = behindNanos;
        this.pipe = pipe;
        this.reactionNanos = profile.reactionNanos();
    }

    /// The lease ends at `deadlineNanos` of [BootClock].
    void heldUntil(long deadlineNanos) {
        long steered = SteeredClock.now() - behindNanos;
        long hundredths = Walls.launcherHundredths(steered, deadlineNanos - BootClock.now(), reactionNanos);
        if (hundredths == newest) {
            return;
        }
        newest = hundredths;
        pipe.ifPresent(to -> count(to.write('D', hundredths)));
    }

    /// Nothing runs, and nothing will before the next [#heldUntil].
    void nothingHeld() {
        newest = 0;
        pipe.ifPresent(to -> count(to.write('Q')));
    }

    /// Called in every round of the lease thread.
    void alive(long now) {
        if (now >= nextAlive) {
            nextAlive = now + ALIVE_NANOS;
            pipe.ifPresent(to -> count(to.write('A')));
        }
    }

    /// How many lines were lost: the launcher does not read.
    long unsaid() {
        return unsaid.get();
    }

    /// Whether the launcher has ended. While a lease is held, that is known within one renewal, otherwise within a second.
    boolean gone() {
        return gone;
    }

    private void count(PipeEnd.Written written) {
        gone |= written == PipeEnd.Written.UNHEARD;
        if (written != PipeEnd.Written.DONE) {
            unsaid.incrementAndGet();
        }
    }
}
