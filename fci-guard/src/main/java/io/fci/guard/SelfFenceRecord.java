package io.fci.guard;

import io.fci.guard.log.Log;
import io.fci.guard.log.StderrLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/// Passes the reason for a self-fence to the next guard, whose daemon records it in the history.
record SelfFenceRecord(Path run, Path data) {
    private static final String NAME = "self-fence";
    private static final int MAX_BYTES = 1_000;

    /// @param durable the machine is about to be reset. Otherwise the disk is avoided, because a write that hangs there
    ///        would keep the guard from exiting
    void write(String reason, boolean durable) {
        var file = (durable ? data : run).resolve(NAME);
        try {
            // The daemon's user owns the data directory, and may have put anything there.
            Files.deleteIfExists(file);
            Files.writeString(file, reason, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
        } catch (IOException e) {
            StderrLog.error("Cannot record the reason for the self-fence", "file", file, "error", e);
        }
    }

    /// Returns a reason only once.
    Optional<String> take(Log log) {
        Optional<String> reason = Optional.empty();
        for (var file : List.of(data.resolve(NAME), run.resolve(NAME))) {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                try (var in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
                    var text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
                    Files.delete(file);
                    // The reset may have come before the text was on the disk.
                    reason = Optional.of(text.isBlank() ? "the reason is lost" : text.replaceAll("\\p{Cntrl}", " "));
                } catch (IOException e) {
                    log.warn("Cannot read the reason for the last self-fence", "file", file, "error", e);
                }
            }
        }
        return reason;
    }
}
