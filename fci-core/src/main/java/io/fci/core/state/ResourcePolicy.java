package io.fci.core.state;

import java.util.OptionalLong;

/// How a resource is watched and what its failure means for the group. Times are milliseconds.
///
/// @param restartDelayMillis before a restart; half a second or more is kept before each, and a shorter one before the first, see
///        [#restMillis]
/// @param retry when a resource that was given up is tried again by itself, with full budgets
public record ResourcePolicy(OnFailure onFailure, int maxRestarts, long periodMillis, long restartDelayMillis,
        long checkIntervalMillis, long startTimeoutMillis, long stopTimeoutMillis, Retry retry) {

    private static final long FIRST_REST = 500;
    private static final long LONGEST_REST = 60_000;

    /// Restart at once, but only once within 15 minutes, then fail the group over (the threshold and the period that WSFC ships); and
    /// when that was of no use, try again soon, and then ever later.
    public static final ResourcePolicy DEFAULT = new ResourcePolicy(OnFailure.RESTART_THEN_FAIL_OVER, 1, 900_000, 0,
            5_000, 60_000, 60_000, new Retry.Soon());

    /// @param retryMillis as [Retry#of] takes it
    public ResourcePolicy(OnFailure onFailure, int maxRestarts, long periodMillis, long restartDelayMillis,
            long checkIntervalMillis, long startTimeoutMillis, long stopTimeoutMillis, OptionalLong retryMillis) {
        this(onFailure, maxRestarts, periodMillis, restartDelayMillis, checkIntervalMillis, startTimeoutMillis,
                stopTimeoutMillis, Retry.of(retryMillis));
    }

    /// When what was given up is tried again by itself.
    public sealed interface Retry {
        record Never() implements Retry {}

        /// Always after the same time.
        record After(long millis) implements Retry {}

        /// After 15 seconds, and each time that is of no use after twice as long, up to [#LONGEST].
        record Soon() implements Retry {
            private static final long FIRST = 15_000;
            public static final long LONGEST = 900_000;

            /// @param last how long it was left alone the last time; 0: this is the first
            public static long next(long last) {
                return last == 0 ? FIRST : Math.min(LONGEST, 2 * last);
            }
        }

        /// Nodes of the first release know a time only: for them what is tried soon is tried after the longest one.
        ///
        /// @param millis empty: never
        static Retry of(OptionalLong millis) {
            return millis.isEmpty()
                    ? new Never()
                    : millis.getAsLong() == Soon.LONGEST ? new Soon() : new After(millis.getAsLong());
        }

        /// The time that it is told and stored as.
        default OptionalLong stored() {
            return switch (this) {
                case Never() -> OptionalLong.empty();
                case After(var millis) -> OptionalLong.of(millis);
                case Soon() -> OptionalLong.of(Soon.LONGEST);
            };
        }
    }

    /// What follows a failure of the resource.
    public enum OnFailure {
        /// Restart on the same node while the budget lasts, then move the group (WSFC RestartAction 2).
        RESTART_THEN_FAIL_OVER,
        /// Move the group at once.
        FAIL_OVER,
        /// Restart while the budget lasts, then stay failed; the group never moves for it (WSFC RestartAction 1).
        RESTART_ONLY,
        /// Stay failed: nothing is started or moved for it, also later (WSFC RestartAction 0).
        STAY_FAILED
    }

    /// How long a resource that failed and is stopped rests before its next start. What crashed once is back at once; what fails
    /// again and again would fill processors and history, so unless somebody asked for a rhythm, it rests ever longer.
    ///
    /// @param restarts how many there were within the period, with the one that is next
    public long restMillis(int restarts) {
        return restartDelayMillis >= FIRST_REST || restarts < 2
                ? restartDelayMillis
                : Math.min(LONGEST_REST, FIRST_REST << Math.min(restarts - 2, 10));
    }
}
