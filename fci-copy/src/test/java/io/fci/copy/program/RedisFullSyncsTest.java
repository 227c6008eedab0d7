package io.fci.copy.program;

import static io.fci.copy.program.RedisFullSyncs.STABLE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisFullSyncsTest {
    private static final Map<String, String> DISCONNECTED = Map.of("master_link_status", "down");
    private static final Map<String, String> RECEIVING = Map.of("master_link_status", "down",
            "master_sync_in_progress", "1", "process_id", "7");
    private static final Map<String, String> STREAMING = Map.of("master_link_status", "up");
    private static final String FIRST = "it is receiving all of the primary's data";

    private final RedisFullSyncs syncs = new RedisFullSyncs();
    @TempDir
    private Path directory;

    private String remark(Map<String, String> info, long nowMillis) throws IOException {
        return syncs.observe(info, directory, nowMillis).orElse("");
    }

    @Test
    void aSingleTransferIsNoRepetition() throws IOException {
        assertThat(remark(DISCONNECTED, 0)).isEmpty();
        assertThat(remark(RECEIVING, 1)).isEqualTo(FIRST);
        var file = Files.createFile(directory.resolve("temp-100.7.rdb"));
        assertThat(remark(RECEIVING, 2)).isEqualTo(FIRST);
        Files.createFile(directory.resolve("temp-101.8.rdb"));
        assertThat(remark(RECEIVING, 3)).as("beside another server's file").isEqualTo(FIRST);
        Files.move(file, directory.resolve("dump.rdb"));
        assertThat(remark(RECEIVING, 4)).as("during the load").isEqualTo(FIRST);
        assertThat(remark(STREAMING, 5)).isEmpty();
    }

    @Test
    void aRestartCountsWhetherOrNotTheGapWasSeen() throws IOException {
        var file = Files.createFile(directory.resolve("temp-100.7.rdb"));
        remark(RECEIVING, 0);
        Files.move(file, directory.resolve("temp-106.7.rdb"));
        assertThat(remark(RECEIVING, 1)).contains("2 times");
        assertThat(remark(DISCONNECTED, 2)).contains("2 times");
        assertThat(remark(RECEIVING, 3)).contains("3 times");
    }

    @Test
    void onlyALastingConnectionEndsTheCount() throws IOException {
        remark(RECEIVING, 0);
        remark(STREAMING, STABLE_MILLIS - 1);
        assertThat(remark(RECEIVING, STABLE_MILLIS)).contains("2 times");
        remark(STREAMING, 2 * STABLE_MILLIS);
        assertThat(remark(RECEIVING, 3 * STABLE_MILLIS)).isEqualTo(FIRST);
    }
}
