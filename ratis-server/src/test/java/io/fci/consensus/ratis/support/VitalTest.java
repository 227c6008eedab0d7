package io.fci.consensus.ratis.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class VitalTest {
    @Test
    void aWatchThatFailsEndsTheProcessAndNotOnlyItself() {
        var ended = new CompletableFuture<Throwable>();
        var mistake = new IllegalStateException("a mistake");
        try (var threads = Executors.newSingleThreadScheduledExecutor()) {
            threads.scheduleWithFixedDelay(new Vital(() -> {
                throw mistake;
            }, new Fatal(ended::complete)), 0, 1, TimeUnit.MILLISECONDS);
            assertThat(ended.join()).isSameAs(mistake);
        }
    }
}
