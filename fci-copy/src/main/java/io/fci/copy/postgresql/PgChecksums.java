package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Finds pages with a wrong checksum. One such page on the primary fails a whole `pg_basebackup`.
final class PgChecksums {
    private static final String DATA_CORRUPTED = "XX001";

    private PgChecksums() {}

    /// Has the primary read all its pages without sending them. Its statistics would not do: a backup does not count a
    /// file with one damaged page.
    ///
    /// @param rateBytes per second; 0: no limit
    static boolean areDamaged(PgPrimaryAccess primary, long rateBytes) throws IOException, InterruptedException {
        // `pg_basebackup` would wait for the archive, or else need the WAL.
        return primary.ask("current_setting('data_checksums')", PgLayout.TOOL_TIMEOUT).equals("on")
                && primary.failsWith(DATA_CORRUPTED, "BASE_BACKUP (TARGET 'blackhole', CHECKPOINT 'fast', WAIT false"
                        + (rateBytes > 0 ? ", MAX_RATE " + (rateBytes >> 10) : "") + ")");
    }

    private static Path marker(PgLayout layout) {
        return layout.home().resolve("damaged-pages");
    }

    /// Remembers whether the last clone has copied damaged pages.
    static void recordClone(PgLayout layout, boolean damaged) throws IOException {
        if (damaged) {
            DurableFile.write(marker(layout), "");
        } else {
            DurableFile.delete(marker(layout));
        }
    }

    /// What is known of a running server's damage. Its counters would still be set after a repair, so they expire.
    static Optional<String> damage(PgLayout layout, PgSession session) throws IOException {
        if (Files.exists(marker(layout))) {
            return Optional.of("it was cloned from a primary with damaged pages; after their repair, delete "
                    + marker(layout));
        }
        return session.query("select coalesce(datname, 'the shared catalogs') from pg_stat_database"
                + " where checksum_last_failure > now() - interval '1 day' order by datid limit 1").stream()
                .map(row -> "a wrong checksum was found in " + row.getFirst()).findFirst();
    }
}
