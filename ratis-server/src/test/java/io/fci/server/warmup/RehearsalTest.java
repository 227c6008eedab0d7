package io.fci.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.SystemClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RehearsalTest {
    private final SystemClock clock = new SystemClock();

    @Test
    void theGroupComesGoesAndComesBackToTheEnd() {
        assertThat(Rehearsal.play(clock, Duration.ofMinutes(1), new FailoverPause(clock))).isTrue();
    }

    @Test
    void itIsGivenUpWhenItsTimeIsOver() {
        assertThat(Rehearsal.play(clock, Duration.ZERO, new FailoverPause(clock))).isFalse();
    }
}
