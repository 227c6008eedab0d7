package io.fci.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SettlingTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Map<String, Set<String>> WELL = Map.of("eth0", Set.of("10.77.0.0/24"), "eth1",
            Set.of("10.78.0.0/24"));
    private static final Map<String, Set<String>> FLUSHED = Map.of("eth0", Set.of("10.77.0.0/24"), "eth1", Set.of());
    private static final Map<String, Set<String>> UNPLUGGED = Map.of("eth0", Set.of("10.77.0.0/24"));

    private final Settling settling = new Settling();

    @Test
    void aNetworkServiceHasSomeSecondsToPutAddressesBack() {
        assertThat(settling.with(WELL, 0)).containsExactly("10.77.0.0/24", "10.78.0.0/24");
        for (int i = 0; i < 100; i++) {
            long at = i * 10 * SECOND;
            assertThat(settling.with(FLUSHED, at)).containsExactly("10.77.0.0/24", "10.78.0.0/24");
            assertThat(settling.with(FLUSHED, at + 4 * SECOND)).containsExactly("10.77.0.0/24", "10.78.0.0/24");
            settling.with(WELL, at + 4 * SECOND);
        }
    }

    @Test
    void whatStaysAwayIsGone() {
        settling.with(WELL, 0);
        settling.with(FLUSHED, 0);
        assertThat(settling.with(FLUSHED, 5 * SECOND)).containsExactly("10.77.0.0/24");
        assertThat(settling.with(FLUSHED, 6 * SECOND)).containsExactly("10.77.0.0/24");
    }

    @Test
    void aCableThatIsPulledCountsAtOnce() {
        settling.with(WELL, 0);
        assertThat(settling.with(UNPLUGGED, 1)).containsExactly("10.77.0.0/24");
        settling.with(WELL, 2);
        settling.with(FLUSHED, 3);
        assertThat(settling.with(UNPLUGGED, 4)).containsExactly("10.77.0.0/24");
    }
}
