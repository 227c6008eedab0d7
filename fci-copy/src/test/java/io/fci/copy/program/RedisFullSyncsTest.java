package io.fci.copy.program;

import static io.fci.copy.program.RedisFullSyncs.STABLE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RedisFullSyncsTest {
    private static final Map<String, String> DISCONNECTED = Map.of("master_link_status", "down");
    private static final Map<String, String> STREAMING = Map.of("master_link_status", "up");
    private static final String FIRST = "it is receiving all of the primary's data";

    private final RedisFullSyncs syncs = new RedisFullSyncs();

    private static Map<String, String> receiving(int bytes) {
        return Map.of("master_link_status", "down", "master_sync_in_progress", "1", "master_sync_read_bytes",
                Integer.toString(bytes));
    }

    @Test
    void aSingleTransferIsNoRepetition() {
        assertThat(syncs.observe(DISCONNECTED, 0)).isEmpty();
        assertThat(syncs.observe(receiving(0), 1)).hasValue(FIRST);
        assertThat(syncs.observe(receiving(9), 2)).hasValue(FIRST);
        assertThat(syncs.observe(receiving(9), 3)).hasValue(FIRST);
        assertThat(syncs.observe(STREAMING, 4)).isEmpty();
    }

    @Test
    void aRestartCountsWhetherOrNotTheGapWasSeen() {
        syncs.observe(receiving(9), 0);
        assertThat(syncs.observe(receiving(1), 1).orElseThrow()).contains("2 times");
        assertThat(syncs.observe(DISCONNECTED, 2).orElseThrow()).contains("2 times");
        assertThat(syncs.observe(receiving(5), 3).orElseThrow()).contains("3 times");
    }

    @Test
    void onlyALastingConnectionEndsTheCount() {
        syncs.observe(receiving(9), 0);
        syncs.observe(STREAMING, STABLE_MILLIS - 1);
        assertThat(syncs.observe(receiving(9), STABLE_MILLIS).orElseThrow()).contains("2 times");
        syncs.observe(STREAMING, 2 * STABLE_MILLIS);
        assertThat(syncs.observe(receiving(9), 3 * STABLE_MILLIS)).hasValue(FIRST);
    }
}
