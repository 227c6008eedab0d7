package io.fci.consensus.ratis.statemachine;

import io.fci.time.Clock;

/// The counter from which the leader stamps entries: the time of the last applied entry, plus what has passed on this
/// machine's steady clock since that entry reached this node's log. No wall clock moves it, and no entry sets it back.
///
/// The time of applying would be too late: a leader's last entry is committed only after the next election, which would
/// then take no cluster time.
///
/// While this node leads, its first reference is kept: were it taken anew from each applied entry, the time between stamp
/// and apply would be lost with every entry, and under load cluster time would nearly stand still.
///
/// Safe for use by any thread: stamps are asked for by several, entries are applied by one.
final class ClusterTime {
    private static final long NANOS = 1_000_000;

    private record Arrival(long term, long index, long nanos) {}

    private final Clock clock;
    /// Only the last entry's matters, because each applied entry replaces the reference of the one before.
    private Arrival arrival = new Arrival(0, -1, 0);
    private boolean leading;
    private long reference;
    private long referenceNanos;
    private long applied;
    private long appliedNanos;

    ClusterTime(Clock clock) {
        this.clock = clock;
        this.referenceNanos = clock.monotonicNanos();
        this.appliedNanos = referenceNanos;
    }

    synchronized long now() {
        return reference + Math.max(0, clock.monotonicNanos() - referenceNanos) / NANOS;
    }

    /// The entry is being appended to this node's log.
    synchronized void appending(long term, long index) {
        arrival = arrivalOf(term, index);
    }

    private Arrival arrivalOf(long term, long index) {
        return arrival.term() == term && arrival.index() == index
                ? arrival
                : new Arrival(term, index, clock.monotonicNanos());
    }

    /// The state has the time of this entry now.
    synchronized void applied(long term, long index, long clusterTime) {
        applied = clusterTime;
        appliedNanos = arrivalOf(term, index).nanos();
        if (!leading || applied > now()) {
            take();
        }
    }

    synchronized void leading() {
        leading = true;
    }

    /// Stamps that were never committed are forgotten.
    synchronized void notLeading() {
        leading = false;
        take();
    }

    private void take() {
        reference = applied;
        referenceNanos = appliedNanos;
    }
}
