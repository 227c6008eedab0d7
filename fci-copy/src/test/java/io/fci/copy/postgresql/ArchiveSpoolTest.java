package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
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

    /// Segment 5 has lost its status file. The next one may belong to a later timeline, or be a recycled file.
    @ParameterizedTest
    @CsvSource({"1, 6, true", "2, 6, true", "1, 2, false"})
    void aSegmentWithoutAStatusFileIsWholeIfTheNextOneIsWritten(long timeline, long pagesOf, boolean whole,
            @TempDir Path volume) throws IOException {
        var layout = new PgLayout(volume.resolve("main"), volume, volume, 4 * SEGMENT_BYTES);
        var wal = new WalFiles(Files.createDirectories(layout.wal()), SEGMENT_BYTES);
        var segment = new WalFiles.Segment(1, 5);
        var next = new WalFiles.Segment(timeline, 6);
        writeHeader(wal.file(segment), 5);
        writeHeader(wal.file(next), pagesOf);
        assertThat(new ArchiveSpool(layout, wal).candidates(WalRanges.of(List.of(segment, next))))
                .isEqualTo(whole ? List.of(segment) : List.of());
    }

    private static void writeHeader(Path file, long number) throws IOException {
        Files.write(file,
                ByteBuffer.allocate(16).order(ByteOrder.nativeOrder()).putLong(8, number * SEGMENT_BYTES).array());
    }

    @Test
    void theLastSegmentOfAnAbortedPromotionIsNotWhole(@TempDir Path volume) throws IOException {
        var layout = new PgLayout(volume.resolve("main"), volume, volume, 4 * SEGMENT_BYTES);
        Files.createDirectories(layout.wal().resolve("archive_status"));
        var wal = new WalFiles(layout.wal(), SEGMENT_BYTES);
        var last = new WalFiles.Segment(1, 5);
        var recycled = new WalFiles.Segment(1, 6);
        writeHeader(wal.file(last), 5);
        writeHeader(wal.file(recycled), 2);

        wal.preventPartialSegment();

        assertThat(wal.done(last)).exists();
        assertThat(wal.done(recycled)).doesNotExist();
        assertThat(new ArchiveSpool(layout, wal).candidates(wal.history(1))).isEmpty();
    }
}
