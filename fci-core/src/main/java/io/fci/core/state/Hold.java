package io.fci.core.state;

import java.util.OptionalLong;

/// A person's hand on something, for a while: health is not looked at, or nobody else may touch it.
///
/// @param reason why; may be empty
/// @param by who; may be empty
/// @param since cluster time in milliseconds
/// @param until cluster time at which it ends by itself; empty: a person ends it
public record Hold(String reason, String by, long since, long sinceWall, OptionalLong until) {
    /// How long it can be asked for, in milliseconds.
    public static final long SHORTEST = 1_000;
    public static final long LONGEST = 365L * 24 * 3_600_000;

    public boolean isOver(long now) {
        return until.isPresent() && until.getAsLong() <= now;
    }

    /// To follow the name of what is done: " (disk check, by alice)".
    public Message words() {
        if (by.isEmpty()) {
            return reason.isEmpty() ? Message.none() : MessageCode.REMARK.of(reason);
        }
        return reason.isEmpty() ? MessageCode.REMARK_BY.of(by) : MessageCode.REMARK_AND_BY.of(reason, by);
    }
}
