package io.fci.guard.lease;

import java.util.OptionalLong;

/// Whether a daemon looks after what runs here. Without one it runs on for a while: nothing that is promised needs a daemon, but what
/// fails meanwhile is not started again, and no order of the log is carried out.
final class Attendance {
    static final long GRACE_NANOS = 10_000_000_000L;

    private OptionalLong missing = OptionalLong.empty();
    private String why = "";

    /// @param because what became of the daemon; of several that came and went without taking over, the first one counts
    void ends(long now, String because) {
        if (missing.isEmpty()) {
            missing = OptionalLong.of(now);
            why = because;
        }
    }

    /// A daemon has taken over, or there is nothing to look after.
    void isDone() {
        missing = OptionalLong.empty();
    }

    boolean isMissing() {
        return missing.isPresent();
    }

    boolean isOver(long now) {
        return missing.isPresent() && now - missing.getAsLong() >= GRACE_NANOS;
    }

    /// For how long nobody has looked after it; never 0 when somebody is missing.
    long millis(long now) {
        return missing.isPresent() ? Math.max(1, (now - missing.getAsLong()) / 1_000_000) : 0;
    }

    String words() {
        return why + ", and no new daemon took over within " + GRACE_NANOS / 1_000_000_000L + " s";
    }
}
