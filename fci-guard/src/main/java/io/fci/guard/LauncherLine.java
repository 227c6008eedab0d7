package io.fci.guard;

import io.fci.guard.lease.LauncherDeadlines;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.PipeEnd;
import io.fci.guard.linux.SteeredClock;
import io.fci.guard.protocol.Profile;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Sends the launcher its deadlines, so that the groups stop in time even if this guard hangs. Used by the lease thread
/// only; never blocks.
///
/// | Line | Meaning |
/// |---|---|
/// | `D KILL FREEZE ESCALATE WINDOW` | The [LauncherDeadlines]. They are absolute, so a line that is read late extends nothing. |
/// | `D KILL FREEZE ESCALATE WINDOW 1` | The same for a node without groups, whose launcher need not be punctual. |
/// | `S` | The guard has suspended the groups and is verifying the freeze, so the launcher escalates half a window later. |
/// | `V` | The guard has suspended the groups and verified the freeze. Valid until the next `D`. |
/// | `Q` | Nothing is held. |
/// | `A` | Nothing new; sent once a second. A guard without a valid lease that stays silent is replaced. |
final class LauncherLine implements DeadlineRelay.Launcher {
    private static final long ALIVE_NANOS = 1_000_000_000;

    private final Optional<PipeEnd> pipe;
    private final long reactionNanos;
    private final long behindNanos;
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
    @Override
    public void heldUntil(long deadlineNanos) {
        var times = times(deadlineNanos);
        pipe.ifPresent(to -> count(to.write('D', times.kill(), times.freeze(), times.escalate(), times.window())));
    }

    /// No group is open, and none will be before the next [#heldUntil].
    @Override
    public void emptyUntil(long deadlineNanos) {
        var times = times(deadlineNanos);
        pipe.ifPresent(to -> count(to.write('D', times.kill(), times.freeze(), times.escalate(), times.window(), 1)));
    }

    /// Replaces the deadline of [#emptyUntil]. If its read times out just as a line ends, the launcher takes that line
    /// only with the next one, so a second line follows.
    ///
    /// @return false if the pipe is full
    @Override
    public boolean tighten(long deadlineNanos) {
        long lost = unsaid.get();
        heldUntil(deadlineNanos);
        pipe.ifPresent(to -> count(to.write('A')));
        return unsaid.get() == lost;
    }

    private LauncherDeadlines times(long deadlineNanos) {
        long steered = SteeredClock.now() - behindNanos;
        return LauncherDeadlines.of(steered, deadlineNanos - BootClock.now(), reactionNanos);
    }

    @Override
    public void verifyingFreeze() {
        pipe.ifPresent(to -> count(to.write('S')));
    }

    @Override
    public void freezeVerified() {
        pipe.ifPresent(to -> count(to.write('V')));
    }

    /// Nothing runs, and nothing will before the next [#heldUntil].
    void nothingHeld() {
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

    /// Whether the launcher has exited. That is known within one renewal while a group is open, else within a second.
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
