package io.fci.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailoverPauseTest {
    private final ManualClock clock = new ManualClock();
    private final FailoverPause pause = new FailoverPause(clock);
    private final long deadline = clock.monotonicNanos() + Duration.ofMinutes(1).toNanos();

    @Test
    void itLastsFromAnOverdueNodeUntilItsFailoverShouldHaveEnded() {
        assertThat(pause.holdsUntil(deadline)).isFalse();
        pause.begin();
        clock.advance(FailoverPause.LENGTH.toMillis() - 1);
        assertThat(pause.holdsUntil(deadline)).isTrue();
        clock.advance(1);
        assertThat(pause.holdsUntil(deadline)).isFalse();
    }

    @Test
    void aFlappingNodeCannotExtendItBeyondTheDeadline() {
        clock.advance(Duration.ofMinutes(1).toMillis());
        pause.begin();
        assertThat(pause.holdsUntil(deadline)).isFalse();
    }
}
