package io.fci.consensus.ratis;

import io.fci.consensus.ratis.support.Fatal;
import io.fci.consensus.ratis.support.Vital;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the periodic tasks of a journal, on separate threads by what they wait for. A task that throws ends the process.
final class JournalScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(JournalScheduler.class);
    private static final long TICK_MILLIS = 250;
    private static final Duration STORAGE_TIMEOUT = Duration.ofSeconds(10);

    private final Fatal fatal;
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-watch").daemon().factory());
    private final ScheduledExecutorService connections = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-connections").daemon().factory());
    // Two, because one of them may be waiting for the answers of other nodes.
    private final ScheduledExecutorService peers = Executors.newScheduledThreadPool(2,
            Thread.ofPlatform().name("raft-peers-", 0).daemon().factory());
    private final ScheduledExecutorService storage = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("raft-storage").daemon().factory());
    // After stop(), it drops the task of a last tick.
    private final ThreadPoolExecutor stall = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), Thread.ofPlatform().name("raft-stall").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    private final Map<Timer, List<Runnable>> shared = new ConcurrentHashMap<>();

    private record Timer(ScheduledExecutorService thread, long millis) {}

    /// Runs a task at every `ticks`-th tick of its timer.
    private static final class Every implements Runnable {
        private final long ticks;
        private final Runnable task;
        private long count;

        Every(long ticks, Runnable task) {
            this.ticks = ticks;
            this.task = task;
        }

        @Override
        public void run() {
            if (++count % ticks == 0) {
                task.run();
            }
        }
    }

    JournalScheduler(Fatal fatal) {
        this.fatal = fatal;
    }

    /// For a task that never blocks.
    void watchEvery(long millis, Runnable task) {
        schedule(watch, TICK_MILLIS, new Every(Math.ceilDiv(millis, TICK_MILLIS), task));
    }

    /// For a task that opens connections, but waits for no answer.
    void connectionsEvery(long millis, Runnable task) {
        schedule(connections, millis, task);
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
    ///
    /// @param needed does not block; the task's thread sleeps while it is false
    void stallEvery(long millis, BooleanSupplier needed, Runnable task) {
        var running = new AtomicBoolean();
        var vital = new Vital(task, fatal);
        watchEvery(millis, () -> {
            if (needed.getAsBoolean() && running.compareAndSet(false, true)) {
                stall.execute(() -> {
                    vital.run();
                    running.set(false);
                });
            }
        });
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
        connections.shutdownNow();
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
        return watch.awaitTermination(1, TimeUnit.SECONDS) && connections.awaitTermination(1, TimeUnit.SECONDS)
                && peers.awaitTermination(1, TimeUnit.SECONDS)
                && storage.awaitTermination(1, TimeUnit.SECONDS) && stall.awaitTermination(1, TimeUnit.SECONDS);
    }
}
