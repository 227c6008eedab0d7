package io.fci.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;

/// The daemon's log format: an sd-daemon(3) priority for the journal, and a timestamp and level anywhere else.
public final class LogLayout extends PatternLayout {
    private static final String MESSAGE = "%logger{0}: %msg%n%rEx{short}";

    private final boolean journal;

    /// Called by Logback.
    public LogLayout() {
        this(JournalStream.isStderr());
    }

    LogLayout(boolean journal) {
        this.journal = journal;
        setPattern(journal ? MESSAGE : "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level " + MESSAGE);
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        return LogLines.of(journal ? priority(event.getLevel()) : "", super.doLayout(event));
    }

    private static String priority(Level level) {
        return switch (level.toInt()) {
            case Level.ERROR_INT -> "<3>";
            case Level.WARN_INT -> "<4>";
            case Level.INFO_INT -> "<6>";
            default -> "<7>";
        };
    }
}
