package io.fci.node.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SearchQueueTest {
    private final CompletableFuture<Optional<String>> hung = new CompletableFuture<>();
    private final SearchQueue patient = new SearchQueue(Duration.ofHours(1));

    @AfterEach
    void endHungSearches() {
        hung.complete(Optional.empty());
    }

    @Test
    void theWaitForAHungSearchEnds() {
        assertThatThrownBy(() -> new SearchQueue(Duration.ofMillis(1)).run(hung::join))
                .isInstanceOf(TimeoutException.class);
    }

    @Test
    void hungSearchesOfOtherGroupsHideNoProcess() throws Exception {
        var started = new CountDownLatch(SearchQueue.MAX_SEARCHES);
        try (var groups = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < SearchQueue.MAX_SEARCHES; i++) {
                var _ = groups.submit(() -> patient.run(() -> {
                    started.countDown();
                    return hung.join();
                }));
            }
            started.await();
            assertThat(patient.run(() -> Optional.of("process 812"))).contains("process 812");
            endHungSearches();
        }
    }

    @Test
    void refusedSearchesLeaveTheQueueOpen() throws Exception {
        var busy = new HandsRefused(HandsRefused.Reason.BUSY, "too many searches", Map.of());
        for (int i = 0; i <= SearchQueue.MAX_SEARCHES; i++) {
            assertThatThrownBy(() -> patient.run(() -> {
                throw busy;
            })).hasCause(busy);
        }
        assertThat(patient.run(() -> Optional.of("process 812"))).contains("process 812");
    }
}
