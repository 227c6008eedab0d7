package io.fci.copy.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The position for answers of `INFO` that a real server gives only for a moment, or only in other versions.
class RedisPositionsTest {
    private static final RedisSettings APPEND_ONLY = new RedisSettings(Optional.of(Path.of("appendonly.aof")), false,
            true, 0, 2_000, List.of());
    private static final CopyPosition STREAMED = new CopyPosition(7, 500);

    @TempDir
    private Path directory;
    private RedisPositions positions;
    private final Map<String, String> info = new HashMap<>(Map.of("role", "slave", "master_replid", "b",
            "master_repl_offset", "500", "slave_repl_offset", "500", "master_link_status", "up", "db0", "keys=1",
            "aof_enabled", "1", "aof_last_write_status", "ok"));

    @BeforeEach
    void follow() throws IOException {
        positions = new RedisPositions(directory, "group", true, APPEND_ONLY, Map.of());
        positions.expect("a", 7, 100);
        assertThat(observe()).isEqualTo(STREAMED);
    }

    private CopyPosition observe() {
        return positions.observe(info, APPEND_ONLY, false, 0);
    }

    private CopyPosition stored() throws IOException, InterruptedException {
        positions.store();
        return RedisPositionFile.parse(Files.readString(directory.resolve(RedisPositionFile.NAME)), "group").stored();
    }

    @Test
    void anAnnouncedSynchronisationCostsNothingUntilItsFlush() {
        info.putAll(Map.of("slave_repl_offset", "1", "master_link_status", "down"));
        assertThat(observe()).isEqualTo(STREAMED);
        info.remove("db0");
        assertThat(observe()).isEqualTo(CopyPosition.UNKNOWN);
        assertThat(observe()).isEqualTo(CopyPosition.UNKNOWN);
    }

    @Test
    void aNewIdCountsOnlyFromItsFork() {
        positions.expect("b", 8, 600);
        info.put("master_replid", "c");
        assertThat(observe()).isEqualTo(STREAMED);
        info.putAll(Map.of("master_repl_offset", "600", "slave_repl_offset", "600"));
        assertThat(observe()).isEqualTo(new CopyPosition(8, 600));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "120", "9000"})
    void theOffsetThatAServerDerivesFromItsAppendOnlyFileIsIgnored(String offset)
            throws IOException, InterruptedException {
        positions.store();
        info.putAll(Map.of("master_replid", "random", "master_repl_offset", offset, "slave_repl_offset", "1",
                "master_link_status", "down"));
        positions = new RedisPositions(directory, "group", true, APPEND_ONLY, info);
        assertThat(observe()).isEqualTo(STREAMED);
        info.putAll(Map.of("master_replid", "unknown", "master_repl_offset", "700", "slave_repl_offset", "700"));
        assertThat(observe().term()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"aof_rewrite_scheduled, 1, 0", "aof_last_write_status, err, 0", "aof_last_write_status, ok, 7"})
    void anExitProvesOnlyAWorkingAppendOnlyFile(String field, String value, long term)
            throws IOException, InterruptedException {
        info.put(field, value);
        observe();
        assertThat(stored().term()).isEqualTo(term);
    }
}
