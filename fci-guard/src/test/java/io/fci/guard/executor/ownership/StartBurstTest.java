package io.fci.guard.executor.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StartBurstTest {
    private static final long GAP_NANOS = StartBurst.GAP_MILLIS * 1_000_000;

    private long now;
    private final StartBurst burst = new StartBurst(() -> now);

    @Test
    void manyStartsAreABurstUntilTheyPause() {
        start(StartBurst.MIN_STARTS - 1, 1);
        assertThat(burst.isActive()).isFalse();
        start(1, 1);
        assertThat(burst.isActive()).isTrue();
        now += GAP_NANOS;
        assertThat(burst.isActive()).isFalse();
        start(1, 1);
        assertThat(burst.isActive()).isFalse();
    }

    @Test
    void startsThatNeverEndDoNotHoldBackgroundWorkForEver() {
        start(1_000, StartBurst.MAX_NANOS / 900);
        assertThat(burst.isActive()).isFalse();
    }

    private void start(int count, long intervalNanos) {
        for (int i = 0; i < count; i++) {
            now += intervalNanos;
            burst.requested();
        }
    }
}
