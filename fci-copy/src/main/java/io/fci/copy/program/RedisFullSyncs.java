package io.fci.copy.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;

/// Recognises a full synchronisation that starts again and again. Redis begins one by itself whenever the primary's
/// backlog is too short, and gives a standby no reason when the primary drops it.
final class RedisFullSyncs {
    /// A standby that the primary has dropped during the load is connected until it has read what was sent.
    static final long STABLE_MILLIS = 10_000;

    private int attempts;
    private boolean receiving;
    private Optional<Path> transfer = Optional.empty();
    private long disconnectedAt;

    /// @param directory of the server's data
    /// @return a remark for the status, unless the server streams
    Optional<String> observe(Map<String, String> info, Path directory, long nowMillis) throws IOException {
        boolean receives = "1".equals(info.get("master_sync_in_progress"));
        var file = receives ? transferFile(directory, info) : Optional.<Path>empty();
        if (receives && (!receiving || (file.isPresent() && transfer.isPresent() && !file.equals(transfer)))) {
            attempts++;
        }
        receiving = receives;
        transfer = file;
        if ("up".equals(info.get("master_link_status"))) {
            attempts = nowMillis - disconnectedAt < STABLE_MILLIS ? attempts : 0;
            return Optional.empty();
        }
        disconnectedAt = nowMillis;
        return attempts > 1
                ? Optional.of("its full synchronisation has started " + attempts + " times; the primary's log says"
                        + " whether client-output-buffer-limit is too low")
                : Optional.of("it is receiving all of the primary's data").filter(_ -> receives);
    }

    /// Its name has the start time, and so shows a restart that was too quick for `INFO`. A diskless load has none.
    private static Optional<Path> transferFile(Path directory, Map<String, String> info) throws IOException {
        try (var files = Files.newDirectoryStream(directory, "temp-*." + info.get("process_id") + ".rdb")) {
            return StreamSupport.stream(files.spliterator(), false).max(Path::compareTo);
        }
    }
}
