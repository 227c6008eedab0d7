package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The copy has segments 1 to 20 of timeline 1, and may save 8.
class DivergedWalTest {
    private static final int SEGMENT_BYTES = 128 << 10;

    @TempDir
    private Path volume;
    private PgLayout layout;
    private DivergedWal diverged;
    private int saves;

    @BeforeEach
    void writeSegments() throws IOException {
        layout = new PgLayout(volume.resolve("main"), volume, volume, 8 * SEGMENT_BYTES);
        Files.createDirectories(layout.home());
        var wal = new WalFiles(Files.createDirectories(layout.wal()), SEGMENT_BYTES);
        for (long number = 1; number <= 21; number++) {
            // The last file is a recycled one.
            Files.write(wal.file(new WalFiles.Segment(1, number)), ByteBuffer.allocate(SEGMENT_BYTES)
                    .order(ByteOrder.nativeOrder()).putLong(8, number % 21 * SEGMENT_BYTES).array());
        }
        diverged = new DivergedWal(layout);
    }

    private void save(String dataId, long forkSegment) throws IOException, InterruptedException {
        diverged.save(dataId, List.of(new CopyPosition(1, forkSegment * SEGMENT_BYTES + 100)), 2, false);
        for (var set : diverged.sets().stream().filter(set -> set.toString().endsWith(dataId)).toList()) {
            Files.setLastModifiedTime(set, FileTime.fromMillis(1_000L * ++saves));
        }
    }

    private List<Long> numbers(Path set) throws IOException {
        return new WalFiles(set, SEGMENT_BYTES).segmentsIn(set).stream().map(WalFiles.Segment::number).toList();
    }

    private List<String> ids() throws IOException {
        return diverged.sets().stream().map(set -> set.toString().replaceAll(".*-", "")).toList();
    }

    @Test
    void aSetBeginsAtTheForkAndIsSavedOnce() throws IOException, InterruptedException {
        save("a", 18);
        save("a", 18);

        assertThat(diverged.sets()).hasSize(1);
        assertThat(numbers(diverged.sets().getFirst())).containsExactly(18L, 19L, 20L);
        assertThat(diverged.remark()).contains("its diverged WAL is saved in " + diverged.sets().getFirst());
    }

    @Test
    void aCopyBehindTheForkSavesNothing() throws IOException, InterruptedException {
        save("a", 21);

        assertThat(diverged.remark()).isEmpty();
    }

    @Test
    void tooMuchWalIsSavedInPartAndDisplacesOlderSets() throws IOException, InterruptedException {
        save("a", 20);
        save("b", 3);

        assertThat(ids()).containsExactly("b");
        assertThat(numbers(diverged.sets().getFirst())).hasSize(8).startsWith(3L);
        assertThat(diverged.remark().orElseThrow()).contains("exceeded the limit");
    }

    @Test
    void onlyTheNewestSetsStay() throws IOException, InterruptedException {
        for (var id : List.of("g", "f", "e", "d", "c", "b", "a")) {
            save(id, 20);
        }

        assertThat(ids()).containsExactly("e", "d", "c", "b", "a");
    }

    @Test
    void aCloneDisplacesSetsOnlyIfThatIsEnough() throws IOException, InterruptedException {
        save("a", 20);
        save("b", 20);

        diverged.makeRoom(0);
        diverged.makeRoom(3 * SEGMENT_BYTES);
        assertThat(ids()).containsExactly("a", "b");
        diverged.makeRoom(1);
        assertThat(ids()).containsExactly("b");
    }

    @Test
    void aFailureIsReportedAndStopsNothing() throws IOException, InterruptedException {
        Files.createFile(layout.home().resolve("diverged"));

        diverged.save("a", List.of(new CopyPosition(1, SEGMENT_BYTES)), 2, true);

        assertThat(diverged.remark().orElseThrow()).contains("could not save");
    }
}
