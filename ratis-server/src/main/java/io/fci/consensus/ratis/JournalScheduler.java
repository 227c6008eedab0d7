package io.fci.consensus.ratis;

import io.fci.consensus.ratis.support.Fatal;
import io.fci.consensus.ratis.support.Vital;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the periodic tasks of a journal, on separate threads by what they wait for. A task that throws ends the process.
final class JournalScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(JournalScheduler.class);
    private static final Duration STORAGE_TIMEOUT = Duration.ofSeconds(10);

    private final Fatal fatal;
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-watch").daemon().factory());
    // Two, because one of them may be waiting for the answers of other nodes.
    private final ScheduledExecutorService peers = Executors.newScheduledThreadPool(2,
            Thread.ofPlatform().name("raft-peers-", 0).daemon().factory());
    private final ScheduledExecutorService storage = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-storage").daemon().factory());
    private final ScheduledExecutorService stall = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-stall").daemon().factory());
    private final Map<Timer, List<Runnable>> shared = new ConcurrentHashMap<>();

    private record Timer(ScheduledExecutorService thread, long millis) {}

    JournalScheduler(Fatal fatal) {
        this.fatal = fatal;
    }

    /// For a task that never blocks.
    void watchEvery(long millis, Runnable task) {
        schedule(watch, millis, task);
    }

    /// For a task that may wait for other nodes.
    void peersEvery(long millis, Runnable task) {
        schedule(peers, millis, task);
    }

    /// For a task that waits for the disk. These run one at a time.
    void storageEvery(long millis, Runnable task) {
        schedule(storage, millis, task);
    }

    /// For a task that may wait for other nodes, and must run while every other thread waits for the disk.
    void stallEvery(long millis, Runnable task) {
        schedule(stall, millis, task);
    }

    /// Tasks of one thread with the same interval share a timer, so that the thread wakes once for all.
    private void schedule(ScheduledExecutorService thread, long millis, Runnable task) {
        shared.computeIfAbsent(new Timer(thread, millis), _ -> {
            var tasks = new CopyOnWriteArrayList<Runnable>();
            thread.scheduleWithFixedDelay(() -> tasks.forEach(each -> {
                if (!thread.isShutdown()) {
                    each.run();
                }
            }), millis, millis, TimeUnit.MILLISECONDS);
            return tasks;
        }).add(new Vital(task, fatal));
    }

    void stop() {
        watch.shutdownNow();
        peers.shutdownNow();
        stall.shutdownNow();
        // An interrupt would abort the start or the close of Ratis halfway.
        storage.shutdown();
    }

    /// Call after [#stop]: a change of role that is in progress may still open a server.
    void awaitStorage() {
        try {
            if (!storage.awaitTermination(STORAGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("The storage thread is still running while the Raft log is closed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Call after [#stop].
    ///
    /// @return false if a task is still running after a few seconds
    boolean awaitEnd() throws InterruptedException {
        return watch.awaitTermination(1, TimeUnit.SECONDS) && peers.awaitTermination(1, TimeUnit.SECONDS)
                && storage.awaitTermination(1, TimeUnit.SECONDS) && stall.awaitTermination(1, TimeUnit.SECONDS);
    }
}
