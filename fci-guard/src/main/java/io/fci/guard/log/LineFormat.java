package io.fci.guard.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Turns an entry into a line for the journal or for any other destination.
@FunctionalInterface
interface LineFormat {
    String NAME = "fci-guard: ";
    int LEVEL_WIDTH = 6;

    String line(LogEntry entry);

    /// The journal adds the time itself, and takes the priority from the prefix (sd-daemon(3)).
    static LineFormat journal() {
        return entry -> "<" + entry.level().priority() + ">" + NAME + entry;
    }

    static LineFormat timestamped(ZoneId zone) {
        var time = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT).withZone(zone);
        return entry -> time.format(Instant.ofEpochMilli(entry.epochMillis())) + " " + entry.level()
                + " ".repeat(LEVEL_WIDTH - entry.level().name().length()) + NAME + entry;
    }

    static LineFormat ofStderr() {
        var stream = System.getenv("JOURNAL_STREAM");
        return stream != null && identifies(stream, Path.of("/proc/self/fd/2"))
                ? journal()
                : timestamped(ZoneId.systemDefault());
    }

    /// Whether `stream` is the `device:inode` of `file`. The variable alone proves nothing, because a process inherits
    /// it even if its stderr is redirected (systemd.exec(5)).
    static boolean identifies(String stream, Path file) {
        try {
            var attributes = Files.readAttributes(file, "unix:dev,ino");
            return stream.equals(Long.toUnsignedString((Long) attributes.get("dev")) + ":"
                    + Long.toUnsignedString((Long) attributes.get("ino")));
        } catch (IOException e) {
            return false; // A closed stderr is not the journal.
        }
    }
}
