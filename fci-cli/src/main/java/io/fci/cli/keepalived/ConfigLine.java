package io.fci.cli.keepalived;

import java.nio.file.Path;

/// Text of a configuration, and where it was written.
record ConfigLine(Path file, int number, String text) {
    ConfigLine with(String other) {
        return new ConfigLine(file, number, other.strip());
    }

    ImportNote note(String directive, ImportNote.Result result, String reason) {
        return new ImportNote(file.toString(), number, directive, result, reason, false);
    }

    IllegalArgumentException malformed(String reason) {
        return new IllegalArgumentException(file + ":" + number + ": " + reason);
    }
}
