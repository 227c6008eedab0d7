package io.fci.guard.log;

import java.util.Arrays;

/// Accepts log entries. Implementations must not block, because the lease thread logs too.
///
/// A message is a constant. Everything variable goes into `fields`, which alternate between key and value. Another
/// thread formats the values later, so they must not change after the call.
@FunctionalInterface
public interface Log {
    void write(LogEntry entry);

    default void write(Level level, String message, Object... fields) {
        write(new LogEntry(level, System.currentTimeMillis(), message, Arrays.asList(fields)));
    }

    default void error(String message, Object... fields) {
        write(Level.ERROR, message, fields);
    }

    default void warn(String message, Object... fields) {
        write(Level.WARN, message, fields);
    }

    default void info(String message, Object... fields) {
        write(Level.INFO, message, fields);
    }
}
