package io.fci.acceptance.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Numbered tasks on several threads. Each task has to bound its own waits.
final class Parallel {
    private Parallel() {}

    static <T> List<T> map(int threads, int tasks, IntFunction<T> task) {
        var pool = Executors.newFixedThreadPool(threads);
        try {
            var results = new ArrayList<T>();
            for (var future : IntStream.range(0, tasks).mapToObj(i -> pool.submit(() -> task.apply(i))).toList()) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new AssertionError("a client failed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while clients ran", e);
        } finally {
            pool.shutdownNow();
        }
    }
}
