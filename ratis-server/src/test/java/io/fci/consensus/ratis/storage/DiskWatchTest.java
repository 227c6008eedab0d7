package io.fci.consensus.ratis.storage;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.ratis.support.Fatal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskWatchTest {
    private static final Path DATA = Path.of("/var/lib/fci");

    private final List<Throwable> reasons = new ArrayList<>();
    /// What the disk answers; empty: nothing yet.
    private CompletableFuture<Long> disk = new CompletableFuture<>();
    private final List<String> stalls = new ArrayList<>();
    private final List<Duration> recoveries = new ArrayList<>();
    private final DiskWatch watch = new DiskWatch(DATA, () -> disk, new Fatal(reasons::add), new DiskWatch.Listener() {
        @Override
        public void stalled(String why) {
            stalls.add(why);
        }

        @Override
        public void recovered(Duration duration) {
            recoveries.add(duration);
        }
    });

    @Test
    void theReplicaEndsWhileThereIsStillRoomForItsVoteAndSaysWhere() {
        disk = CompletableFuture.completedFuture(DiskWatch.LEAST_BYTES);
        look(20);
        assertThat(reasons).as("enough is enough").isEmpty();
        disk = CompletableFuture.completedFuture(DiskWatch.LEAST_BYTES - 1);
        look(10);
        assertThat(reasons).singleElement().extracting(Throwable::getMessage).asString()
                .contains("15 MiB are left at /var/lib/fci");
        assertThat(((Fatal.Ended) reasons.getFirst()).kind()).isEqualTo(Fatal.Kind.DISK_FULL);
    }

    @Test
    void aStallIsNamedOnceWithinSecondsAndEndsNothing() {
        look(5_000 / DiskWatch.EVERY_MILLIS - 3);
        assertThat(stalls).singleElement().asString().contains("is stalled").contains("/var/lib/fci");
        look(120_000 / DiskWatch.EVERY_MILLIS);
        disk.complete(DiskWatch.LEAST_BYTES);
        look(20);
        assertThat(stalls).hasSize(1);
        assertThat(recoveries).containsExactly(Duration.ofMillis(123_250));
        assertThat(reasons).isEmpty();
    }

    @Test
    void aDiskThatNeedsSecondsForEachWriteIsOneStall() {
        look(4);
        for (int round = 0; round < 5; round++) {
            look(3_000 / DiskWatch.EVERY_MILLIS);
            var slow = disk;
            disk = new CompletableFuture<>();
            slow.complete(DiskWatch.LEAST_BYTES);
            look(1);
        }
        assertThat(stalls).hasSize(1);
        assertThat(recoveries).isEmpty();
        disk.complete(DiskWatch.LEAST_BYTES);
        look(1);
        assertThat(recoveries).containsExactly(Duration.ofSeconds(15));
    }

    @Test
    void aBusyDiskThatAnswersAfterTwoSecondsEndsNothing() {
        for (int round = 0; round < 5; round++) {
            disk = new CompletableFuture<>();
            look(2_000 / DiskWatch.EVERY_MILLIS);
            disk.complete(DiskWatch.LEAST_BYTES);
            look(1);
        }
        assertThat(reasons).isEmpty();
        assertThat(stalls).isEmpty();
    }

    @Test
    void whatTheDiskObjectsIsSaid() {
        disk.completeExceptionally(new IOException("No space left on device"));
        look(10);
        assertThat(reasons).singleElement().extracting(Throwable::getMessage).asString()
                .contains("No space left on device, at /var/lib/fci").contains("df -i");
    }

    @Test
    void aRealDiskAnswersAndKeepsNothing(@TempDir Path directory) {
        assertThat(new DiskProbe(directory).attempt().join()).isPositive();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aDirectoryThatIsGoneIsAnObjection(@TempDir Path directory) {
        assertThat(new DiskProbe(directory.resolve("gone")).attempt()).failsWithin(scaled(Duration.ofSeconds(10)));
    }

    private void look(int times) {
        for (int i = 0; i < times; i++) {
            watch.run();
        }
    }
}
