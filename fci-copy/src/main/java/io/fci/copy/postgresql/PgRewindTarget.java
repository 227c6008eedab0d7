package io.fci.copy.postgresql;

import io.fci.core.state.PostgresSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Prepares a diverged copy that has no checkpoint on its own timeline, as after a crash soon after a promotion. Before
/// PostgreSQL 16, `pg_rewind` takes the timeline from the last checkpoint, and fails on such a copy.
final class PgRewindTarget {
    private static final int FIRST_CORRECT_VERSION = 16;

    private PgRewindTarget() {}

    static boolean needsCheckpoint(PgLayout layout) throws IOException, InterruptedException {
        var control = layout.control();
        return layout.version() < FIRST_CORRECT_VERSION
                && Long.parseLong(control.getOrDefault("Min recovery ending loc's timeline", "0")) > Long
                        .parseLong(control.getOrDefault("Latest checkpoint's TimeLineID", "0"));
    }

    /// Runs a crash recovery without clients, which ends with a checkpoint. The copy must have diverged already: the
    /// rewind would not notice new records before the fork.
    ///
    /// @param work where the data directory is during the rewind
    static void writeCheckpoint(PgLayout layout, Path work, PostgresSettings settings)
            throws IOException, InterruptedException {
        var config = layout.config().startsWith(layout.data())
                ? work.resolve(layout.data().relativize(layout.config()))
                : layout.config();
        // The rewind removes this file.
        var merged = Files.writeString(work.resolve("fci.conf"), PgConfig.overlay(config, settings));
        Files.deleteIfExists(work.resolve("standby.signal"));
        // The rewind reads the WAL from the last common checkpoint on, so this one must remove none.
        layout.run(PgPrimary.UNBOUNDED, "postgres", "--single", "-D", work.toString(), "--config-file=" + merged,
                "--data_directory=" + work, "--wal_keep_size=" + Integer.MAX_VALUE, "--wal_log_hints=on",
                "--full_page_writes=on", "--archive_mode=off", "postgres");
    }
}
