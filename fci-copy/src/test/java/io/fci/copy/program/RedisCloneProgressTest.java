package io.fci.copy.program;

import static io.fci.copy.program.RedisCloneProgress.MAX_SILENCE_MILLIS;
import static io.fci.copy.program.RedisCloneProgress.STALL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.program.RedisCloneProgress.Step;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RedisCloneProgressTest {
    private static final Map<String, String> LOADING = Map.of("master_link_status", "down");
    private static final Map<String, String> STREAMING = Map.of("master_link_status", "up");

    private final RedisCloneProgress diskless = new RedisCloneProgress(true, true);

    private static Map<String, String> saving(int keys) {
        return Map.of("master_link_status", "up", "rdb_bgsave_in_progress", "1", "current_save_keys_processed",
                Integer.toString(keys));
    }

    @Test
    void theOldDumpStaysUntilTheNewDataIsLoaded() {
        assertThat(diskless.next(LOADING, true, 0)).isEqualTo(Step.WAIT);
        assertThat(diskless.next(STREAMING, true, 1)).isEqualTo(Step.DELETE_OLD_DUMP);
        assertThat(diskless.next(STREAMING, false, 2)).isEqualTo(Step.SAVE);
        assertThat(diskless.next(saving(0), false, 3)).isEqualTo(Step.WAIT);
        assertThat(diskless.next(STREAMING, true, 4)).isEqualTo(Step.WRITE_ID);
        assertThat(diskless.problem()).isEmpty();
    }

    /// As when the server cannot fork, or the disk is full.
    @Test
    void aSaveThatLeavesNoDumpIsRepeatedLessAndLessOften() {
        assertThat(LongStream.rangeClosed(0, 200).filter(s -> diskless.next(STREAMING, false, s * 1_000) == Step.SAVE))
                .containsExactly(0L, 5L, 15L, 35L, 75L, 135L, 195L);
        assertThat(diskless.problem()).hasValueSatisfying(text -> assertThat(text).contains("cannot write its dump"));
    }

    @Test
    void aFailedRewriteIsRepeatedWithoutWaitingForRedis() {
        var progress = new RedisCloneProgress(false, true);
        var scheduled = Map.of("master_link_status", "up", "aof_rewrite_scheduled", "1");
        var failed = Map.of("master_link_status", "up", "aof_rewrite_scheduled", "1", "aof_last_bgrewrite_status",
                "err");
        assertThat(progress.next(scheduled, false, 0)).isEqualTo(Step.WAIT);
        assertThat(progress.next(failed, false, 1)).isEqualTo(Step.REWRITE_AOF);
        assertThat(progress.next(failed, false, 2)).isEqualTo(Step.WAIT);
        assertThat(progress.next(STREAMING, false, 3)).isEqualTo(Step.WRITE_ID);
    }

    @Test
    void aSaveWithoutProgressIsReportedUntilItContinues() {
        diskless.next(saving(1), false, 0);
        diskless.next(saving(2), false, STALL_MILLIS);
        diskless.next(saving(2), false, 2 * STALL_MILLIS - 1);
        assertThat(diskless.problem()).isEmpty();
        assertThat(diskless.next(saving(2), false, 2 * STALL_MILLIS)).isEqualTo(Step.WAIT);
        assertThat(diskless.problem()).hasValueSatisfying(text -> assertThat(text).contains("no progress"));
        diskless.next(saving(3), false, 3 * STALL_MILLIS);
        assertThat(diskless.problem()).isEmpty();
    }

    @Test
    void silenceCountsFromTheLastAnswer() {
        diskless.next(LOADING, true, 7);
        assertThat(diskless.isSilentForTooLong(MAX_SILENCE_MILLIS + 6)).isFalse();
        assertThat(diskless.isSilentForTooLong(MAX_SILENCE_MILLIS + 7)).isTrue();
    }
}
