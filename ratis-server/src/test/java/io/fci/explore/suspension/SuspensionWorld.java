package io.fci.explore.suspension;

/// One state of the search.
///
/// @param facts a bit for each [Fact]
/// @param launcherDeadline the last one that the guard has sent
/// @param stops how many ticks the owner's clock has lost in all
/// @param hidden how many of those no reply has revealed
/// @param stoppedAt when the clock last stopped, by that clock; [#NEVER] after a detection
record SuspensionWorld(LeaseProtocol lease, int facts, long launcherDeadline, int stops, int hidden, long stoppedAt) {
    static final long NEVER = 0;

    enum Fact {
        ALIVE, MOUNTED, WAS_KILLED, EPOCH_CLOSED,
        GUARD_FROZE, LAUNCHER_FROZE,
        /// Decided and not yet written.
        GUARD_THAWS, LAUNCHER_THAWS, LAUNCHER_KILLS,
        /// The lease rests on a renewal from before a clock stop that is not revealed.
        DECEIVED,
        DEAD_SENT, DECLARED_LOST, STOP_PROVEN, POLICY_WEAKENED, RECOVERED,
        /// See [SlowExitSteps].
        IN_SYSTEM_CALL, EXITING, STARTING, STARTED_LATE, NEEDLESS_RESET,
        /// See [ParkingSteps].
        PAST_LIMIT, PARKED, CONFIRMED, ROLE_ENDED, DEMOTED, SUCCEEDED
    }

    boolean is(Fact fact) {
        return (facts & 1 << fact.ordinal()) != 0;
    }

    SuspensionWorld set(Fact fact, boolean value) {
        int bit = 1 << fact.ordinal();
        return new SuspensionWorld(lease, value ? facts | bit : facts & ~bit, launcherDeadline, stops, hidden,
                stoppedAt);
    }

    SuspensionWorld set(Fact fact) {
        return set(fact, true);
    }

    SuspensionWorld unset(Fact fact) {
        return set(fact, false);
    }

    SuspensionWorld with(LeaseProtocol next) {
        return new SuspensionWorld(next, facts, launcherDeadline, stops, hidden, stoppedAt);
    }

    SuspensionWorld withLauncherDeadline(long next) {
        return new SuspensionWorld(lease, facts, next, stops, hidden, stoppedAt);
    }

    SuspensionWorld withClock(int lost, int unrevealed, long at) {
        return new SuspensionWorld(lease, facts, launcherDeadline, lost, unrevealed, at);
    }

    boolean mayHaveProcess() {
        return is(Fact.ALIVE) || is(Fact.STARTING) || is(Fact.STARTED_LATE);
    }

    boolean runs() {
        return (is(Fact.ALIVE) || is(Fact.STARTED_LATE)) && !is(Fact.GUARD_FROZE) && !is(Fact.LAUNCHER_FROZE);
    }
}
