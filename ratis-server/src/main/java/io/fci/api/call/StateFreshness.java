package io.fci.api.call;

import io.fci.consensus.Journal;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Whether this node's state is current: it has applied a barrier entry, and has been in contact with a quorum ever
/// since. Contact alone is not enough, because a node hears the leader before it has the entries that it missed.
/// Thread-safe.
public final class StateFreshness {
    /// A shorter loss of contact does not count. An election is over sooner, also on a busy machine.
    private static final long MAX_SILENCE_NANOS = Duration.ofSeconds(2).toNanos();

    private final Journal journal;
    private final BooleanSupplier cutOff;
    private volatile boolean caughtUp;
    private volatile long contactNanos = System.nanoTime();
    /// The start of the present period without silence.
    private long contactSinceNanos = contactNanos;
    private boolean barrierPending;

    StateFreshness(Journal journal, BooleanSupplier cutOff) {
        this.journal = journal;
        this.cutOff = cutOff;
    }

    /// Never blocks. Stays true only while some thread calls [#refresh] several times a second.
    public boolean isCurrent() {
        return caughtUp && isRecent(contactNanos);
    }

    /// Records the contact with a quorum, and asks for a barrier if one is needed.
    ///
    /// @return [#isCurrent]
    public boolean refresh() {
        if (!cutOff.getAsBoolean() && recordContact()) {
            long asked = System.nanoTime();
            var unused = journal.barrier().whenComplete((_, failure) -> barrierEnded(asked, failure == null));
        }
        return isCurrent();
    }

    boolean hasCaughtUp() {
        return caughtUp;
    }

    /// @return whether the caller must ask for a barrier
    private synchronized boolean recordContact() {
        // Checked before the time is renewed, so that a pause of this process counts as silence too.
        if (!isRecent(contactNanos)) {
            caughtUp = false;
            contactSinceNanos = System.nanoTime();
        }
        contactNanos = System.nanoTime();
        boolean needed = !caughtUp && !barrierPending;
        barrierPending |= needed;
        return needed;
    }

    private synchronized void barrierEnded(long askedNanos, boolean passed) {
        barrierPending = false;
        if (passed) {
            barrierPassed(askedNanos);
        }
    }

    /// A barrier proves nothing about the time after it was requested, during which this process may have been paused.
    synchronized void barrierPassed(long askedNanos) {
        if (isRecent(askedNanos) && !isRecent(contactNanos)) {
            contactNanos = askedNanos;
            contactSinceNanos = askedNanos;
        }
        caughtUp |= isRecent(askedNanos) || contactSinceNanos - askedNanos <= 0;
    }

    private static boolean isRecent(long nanos) {
        return System.nanoTime() - nanos <= MAX_SILENCE_NANOS;
    }
}
