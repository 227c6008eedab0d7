package io.fci.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.SystemClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RehearsalTest {
    @Test
    void theGroupComesGoesAndComesBackToTheEnd() {
        assertThat(Rehearsal.play(new SystemClock(), Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void itIsGivenUpWhenItsTimeIsOver() {
        assertThat(Rehearsal.play(new SystemClock(), Duration.ZERO)).isFalse();
    }
}
