package io.fci.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.ManualClock;
import io.fci.time.PausableClock;
import io.fci.transport.guard.Remaining;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EndingTest {
    private final PausableClock clock = new PausableClock(new ManualClock());
    private final AtomicInteger told = new AtomicInteger();
    private final Ending ending = new Ending(_ -> told.incrementAndGet());

    @Test
    void theEndOfTheProcessThatCountsIsToldOnce() throws Exception {
        ending.expect(7);
        assertThat(ending.running()).isTrue();
        assertThat(ending.await(Duration.ZERO, clock)).isFalse();
        ending.exited(process(7), "process 7 exited with status 3");
        ending.exited(process(7), "again");
        assertThat(ending.how()).contains("process 7 exited with status 3");
        assertThat(ending.running()).isFalse();
        assertThat(ending.await(Duration.ZERO, clock)).isTrue();
        assertThat(told).hasValue(1);
    }

    @Test
    void newsThatComeBeforeTheProcessIdIsKnownCountWhenItIs() {
        ending.exited(process(6), "process 6 exited");
        ending.exited(process(7), "process 7 exited");
        assertThat(told).hasValue(0);
        ending.expect(7);
        assertThat(ending.how()).contains("process 7 exited");
        assertThat(told).hasValue(1);
    }

    @Test
    void theEndOfAnotherProcessIsNoEnd() {
        ending.exited(process(6), "process 6 exited");
        ending.expect(7);
        ending.exited(process(6), "process 6 exited");
        assertThat(ending.running()).isTrue();
        assertThat(told).hasValue(0);
    }

    private static Remaining.Main process(long pid) {
        return new Remaining.Main(pid, true, 3, 0);
    }
}
