package io.fci.core.preflight;

import io.fci.core.state.Operation;
import io.fci.core.state.State;
import java.util.OptionalLong;

/// Holds back a background task during the first seconds of a failover of many groups. Not thread-safe.
public final class BackgroundDelay {
    /// How soon a deferred task should ask again.
    public static final long RETRY_MILLIS = 250;
    private static final int MIN_FAILOVERS = 16;
    /// Not until the end: slow starts can last for minutes.
    private static final long MILLIS = 3_000;

    private OptionalLong since = OptionalLong.empty();

    /// Whether the task should skip this turn.
    public boolean defers(State state, long nowMillis) {
        // The whole time, because a program is still starting when it counts as online.
        if (since.isPresent() && nowMillis - since.getAsLong() < MILLIS) {
            return true;
        }
        boolean begins = since.isEmpty();
        since = isBusy(state) ? OptionalLong.of(since.orElse(nowMillis)) : OptionalLong.empty();
        return begins && since.isPresent();
    }

    private static boolean isBusy(State state) {
        return state.operations().countRunning() >= MIN_FAILOVERS && state.operations().values().stream()
                .filter(each -> each.isRunning() && each.kind() == Operation.Kind.FAILOVER).count() >= MIN_FAILOVERS;
    }
}
