package io.fci.core.state;

import java.util.Optional;

/// Limits on the replicated state under [Feature#STATE_QUOTA]. Two full states must fit into the daemon's default heap,
/// because a node that installs a snapshot still holds its previous state.
public final class Quota {
    private static final int MAX_BYTES = 32 << 20;
    private static final int MAX_VALUES = 1_500_000;
    /// For all groups together.
    public static final Footprint LIMIT = new Footprint(MAX_BYTES, MAX_VALUES);
    /// For all finished operations together.
    public static final long MAX_OPERATION_BYTES = 3 << 20;
    /// For the message of an event, and for each of its facts.
    public static final int MAX_EVENT_CHARACTERS = 3_000;
    /// The reason of the API notice.
    public static final String NEARLY_FULL = "QUOTA_NEARLY_FULL";
    private static final int WARNING_PERCENT = 80;

    private Quota() {}

    /// Empty while usage is below the warning threshold.
    public static Optional<Message> warning(Footprint used) {
        long percent = Math.max(100 * used.bytes() / LIMIT.bytes(), 100 * used.values() / LIMIT.values());
        return percent < WARNING_PERCENT
                ? Optional.empty()
                : Optional.of(MessageCode.QUOTA_NEARLY_FULL.of(percent, used.bytes(), LIMIT.bytes(), used.values(),
                        LIMIT.values()));
    }

    public static String describe(Footprint used) {
        return used.bytes() + " of " + LIMIT.bytes() + " bytes, " + used.values() + " of " + LIMIT.values() + " values";
    }
}
