package io.fci.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Detects whether stderr is connected to the systemd journal, as systemd.exec(5) describes for `JOURNAL_STREAM`.
final class JournalStream {
    private JournalStream() {}

    static boolean isStderr() {
        return names(System.getenv("JOURNAL_STREAM"), Path.of("/proc/self/fd/2"));
    }

    /// The variable alone proves nothing: a process inherits it even if its stderr was redirected.
    ///
    /// @param variable `DEVICE:INODE` in decimal
    static boolean names(@Nullable String variable, Path stream) {
        if (variable == null) {
            return false;
        }
        try {
            var file = Files.readAttributes(stream, "unix:dev,ino");
            return variable.equals(Long.toUnsignedString((Long) file.get("dev")) + ":"
                    + Long.toUnsignedString((Long) file.get("ino")));
        } catch (IOException e) {
            // The format with timestamps is readable in the journal too.
            return false;
        }
    }
}
