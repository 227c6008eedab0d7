package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveSpoolTest {
    private static final long SEGMENT_BYTES = 16 << 20;

    /// The reserve is 16 segments, and the spool has 10.
    @ParameterizedTest
    @CsvSource({"15, 10", "8, 10", "7, 9", "0, 4"})
    void aBacklogShrinksTowardsTheLimitOnlyOnceHalfTheReserveIsUsed(long free, int kept, @TempDir Path volume)
            throws IOException {
        var layout = new PgLayout(volume.resolve("main"), volume, volume, 4 * SEGMENT_BYTES);
        var spool = new ArchiveSpool(layout, new WalFiles(layout.wal(), SEGMENT_BYTES));
        for (int number = 1; number <= 10; number++) {
            var file = spool.file(new WalFiles.Segment(1, number));
            Files.createDirectories(file.getParent());
            Files.createFile(file);
        }
        spool.trim(free);
        assertThat(spool.segments()).hasSize(kept).endsWith(new WalFiles.Segment(1, 10));
    }
}
