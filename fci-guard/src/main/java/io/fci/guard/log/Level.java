package io.fci.guard.log;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/// The severity of a log entry, most severe first.
public enum Level {
    ERROR(3), WARN(4), INFO(6), DEBUG(7);

    private final int priority;

    Level(int priority) {
        this.priority = priority;
    }

    /// The level for a value of the `log.level` setting.
    public static Optional<Level> parse(String word) {
        return Arrays.stream(values()).filter(level -> level.name().toLowerCase(Locale.ROOT).equals(word)).findFirst();
    }

    /// The syslog priority, as in sd-daemon(3).
    int priority() {
        return priority;
    }

    boolean includes(Level other) {
        return other.priority <= priority;
    }
}
