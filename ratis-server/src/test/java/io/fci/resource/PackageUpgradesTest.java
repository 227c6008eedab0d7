package io.fci.resource;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.ManualClock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackageUpgradesTest {
    private static final String UNIT = "db.service";

    private final ManualClock clock = new ManualClock();
    private PackageUpgrades upgrades;
    @AutoClose
    private FileChannel lockFile;

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        upgrades = new PackageUpgrades(root, clock);
        lockFile = FileChannel.open(Files.createDirectories(root.resolve("var/lib/dpkg")).resolve("lock-frontend"),
                CREATE, WRITE);
    }

    @Test
    void onlyAUnitThatWasStoppedUnderTheLockWaitsForIt() throws IOException {
        assertThat(upgrades.deferIfRunning("other.service")).isFalse();
        try (var _ = lockFile.lock()) {
            assertThat(upgrades.deferIfRunning(UNIT)).isTrue();
            assertThat(blocks(UNIT)).isTrue();
            assertThat(blocks("other.service")).isFalse();
        }
        assertThat(blocks(UNIT)).isFalse();
    }

    @Test
    void theWaitIsBounded() throws IOException {
        try (var _ = lockFile.lock()) {
            assertThat(upgrades.deferIfRunning(UNIT)).isTrue();
            clock.advance(PackageUpgrades.MAX_WAIT.toMillis());
            assertThat(blocks(UNIT)).isFalse();
        }
    }

    /// An interrupted thread throws where it would wait.
    private boolean blocks(String unit) {
        Thread.currentThread().interrupt();
        try {
            upgrades.await(unit);
            return !Thread.interrupted();
        } catch (InterruptedException e) {
            return true;
        }
    }
}
