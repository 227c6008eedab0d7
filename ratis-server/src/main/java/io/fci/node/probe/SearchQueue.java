package io.fci.node.probe;

import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs a few searches at a time, in the order of their arrival. A search reads the program's file, whose storage may
/// hang, so the caller's wait is bounded. Thread-safe.
final class SearchQueue {
    /// The guard refuses too many at once. In a queue, the groups with the highest priority also stay first.
    static final int MAX_SEARCHES = 6;
    /// A search that takes longer no longer holds up the queue.
    private static final long SLOW_SEARCH_MILLIS = 250;

    private final Semaphore permits = new Semaphore(MAX_SEARCHES, true);
    private final Duration timeout;

    interface Search {
        Optional<String> find() throws HandsRefused;
    }

    /// @param timeout of one search, from its start
    SearchQueue(Duration timeout) {
        this.timeout = timeout;
    }

    Optional<String> run(Search search) throws ExecutionException, TimeoutException, InterruptedException {
        var result = new CompletableFuture<Optional<String>>();
        permits.acquire();
        var _ = result.copy().completeOnTimeout(Optional.empty(), SLOW_SEARCH_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> permits.release());
        Thread.ofVirtual().name("probe").start(() -> {
            try {
                result.complete(search.find());
            } catch (HandsRefused | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
