package io.fci.guard.log;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

/// Writes to stderr on the calling thread, and blocks while its reader does. Only for errors after which the guard
/// exits, which a queue would lose; everything else goes through [AsyncLog].
public final class StderrLog {
    private static final LineFormat FORMAT = LineFormat.ofStderr();
    private static final Log DIRECT = StderrLog::write;

    private StderrLog() {}

    /// Loads the formatting code and the time zone now: self-fencing waits only briefly for its log line.
    public static void warmUp() {
        var _ = FORMAT.line(new LogEntry(Level.INFO, 0, "", List.of("key", "a value")));
    }

    public static void write(LogEntry entry) {
        System.err.println(FORMAT.line(entry));
    }

    /// As [Log#error].
    public static void error(String message, Object... fields) {
        DIRECT.error(message, fields);
    }

    /// Writes each line as an entry of its own, so that all of them have the priority of an error.
    public static void stackTrace(Throwable failure) {
        var trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        trace.toString().lines().forEach(line -> error("Stack trace", "line", line.strip()));
    }
}
