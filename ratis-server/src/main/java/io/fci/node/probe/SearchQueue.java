package io.fci.node.probe;

import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs a few searches at a time. A search reads the program's file, whose storage may hang, so the caller's wait is
/// bounded. Thread-safe.
///
/// A group searches for its processes one after the other. In order of arrival, each search would wait behind all
/// other groups again, so the queue is ordered by priority and group.
final class SearchQueue {
    /// The guard refuses too many at once.
    static final int MAX_SEARCHES = 6;

    private final Duration slow;
    private final Duration timeout;
    // Guarded by this. Each starting resource has at most one entry.
    private final Queue<Waiter> waiting = new PriorityQueue<>(
            Comparator.comparingInt(Waiter::priority).reversed().thenComparing(Waiter::group));
    private int running;

    private record Waiter(int priority, String group, CompletableFuture<Void> turn) {}

    interface Search {
        Optional<String> find() throws HandsRefused;
    }

    /// @param slow a search that takes longer no longer holds up the queue
    /// @param timeout of one search, from its start
    SearchQueue(Duration slow, Duration timeout) {
        this.slow = slow;
        this.timeout = timeout;
    }

    Optional<String> run(int priority, String group, Search search)
            throws ExecutionException, TimeoutException, InterruptedException {
        var result = new CompletableFuture<Optional<String>>();
        var turn = new CompletableFuture<Void>();
        // The search does not depend on the caller, so one that is interrupted still frees its place.
        var started = turn.thenRun(() -> start(search, result));
        enqueue(new Waiter(priority, group, turn));
        started.get();
        return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    synchronized int waitingCount() {
        return waiting.size();
    }

    private void start(Search search, CompletableFuture<Optional<String>> result) {
        var _ = result.copy().completeOnTimeout(Optional.empty(), slow.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((_, _) -> finished());
        Thread.ofVirtual().name("probe").start(() -> {
            try {
                result.complete(search.find());
            } catch (HandsRefused | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
    }

    private synchronized void enqueue(Waiter waiter) {
        waiting.add(waiter);
        admit();
    }

    private synchronized void finished() {
        running--;
        admit();
    }

    private void admit() {
        while (running < MAX_SEARCHES && !waiting.isEmpty()) {
            running++;
            waiting.remove().turn().complete(null);
        }
    }
}
