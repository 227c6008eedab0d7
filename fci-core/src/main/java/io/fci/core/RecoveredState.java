package io.fci.core;

import io.fci.core.command.RecoveryDecision;
import io.fci.core.rules.RecoveryRules;
import io.fci.core.state.Event;
import io.fci.core.state.State;

/// The first state of a recovered cluster, and its revision.
public final class RecoveredState {
    /// Leaves room below 2^53, the limit of integers in JavaScript and jq.
    public static final long MAX_REVISION = 8_000_000_000_000_000L;

    private RecoveredState() {}

    public static State apply(State state, RecoveryDecision recovery) {
        return RecoveryRules.recover(state, recovery);
    }

    /// The microseconds since 1970. No cluster makes a million revisions a second, so no lost history got that far.
    ///
    /// @param knownRevision the highest revision that is known from other sources than the state
    /// @param knownMillis the latest time that is known from other sources
    /// @param epochsAbove the operator's bound; if it is ahead of the clock, it replaces the clock
    /// @throws IllegalArgumentException with the reason, if the result could repeat an epoch
    public static long revision(State state, long knownRevision, long knownMillis, long nowMillis, long epochsAbove) {
        if (epochsAbove >= MAX_REVISION || nowMillis >= MAX_REVISION / 1000) {
            throw new IllegalArgumentException("the new revision would exceed " + MAX_REVISION
                    + "; check this machine's clock and --epochs-above");
        }
        long clock = nowMillis * 1000;
        long lastMillis = state.events().values().stream().mapToLong(Event::wallMillis).reduce(knownMillis, Math::max);
        if (epochsAbove < clock && nowMillis < lastMillis) {
            throw new IllegalArgumentException("this machine's clock is " + Math.ceilDiv(lastMillis - nowMillis, 1000)
                    + " s behind the cluster's last known activity; set the clock. If the cluster's clock was wrong, give"
                    + " --epochs-above with a number above " + lastMillis * 1000 + " and above every issued epoch");
        }
        long revision = Math.max(clock, epochsAbove + 1);
        long reached = Math.max(state.revision(), knownRevision);
        if (revision <= reached) {
            throw new IllegalArgumentException("the new revision " + revision + " would not be above revision "
                    + reached
                    + ", which the cluster has reached; set this machine's clock, or give --epochs-above with a number"
                    + " above every epoch that was ever issued");
        }
        return revision;
    }
}
