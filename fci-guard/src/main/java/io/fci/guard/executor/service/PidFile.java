package io.fci.guard.executor.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// Reads a pid file as daemons write it: the pid comes first, possibly padded, and other data may follow it
/// (PostgreSQL, sendmail).
public final class PidFile {
    private static final int MAX_BYTES = 4_096;
    private static final Pattern PID = Pattern.compile("\\s*\\+?0*([1-9][0-9]{0,8})(?:[\\s\\x00]|\\z)");

    private PidFile() {}

    /// The pid, or 0 if there is none yet. It may be stale: the caller checks whose process it is.
    public static int read(Path file) {
        // Opening a FIFO would block.
        if (!Files.isRegularFile(file)) {
            return 0;
        }
        try (var in = Files.newInputStream(file)) {
            var pid = PID.matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1));
            return pid.lookingAt() ? Integer.parseInt(pid.group(1)) : 0;
        } catch (IOException e) {
            // The daemon is replacing the file; the caller polls.
            return 0;
        }
    }
}
