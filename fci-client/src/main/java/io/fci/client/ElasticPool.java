package io.fci.client;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs tasks on two threads, and adds one whenever all of them are stuck. A fixed pool would let a few blocking
/// callbacks stall all others, and a cached pool would start a thread per call in a burst.
final class ElasticPool implements Executor {
    private static final int MIN_THREADS = 2;
    private static final int MAX_THREADS = 1_024;
    private static final long STALL_MILLIS = 20;

    private final ThreadPoolExecutor pool;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean monitored = new AtomicBoolean();

    ElasticPool(ThreadFactory threads, ScheduledExecutorService timer) {
        this.timer = timer;
        pool = new ThreadPoolExecutor(MIN_THREADS, MAX_THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                threads);
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
        monitor();
    }

    /// Lets each thread exit as soon as it is idle. Tasks are still accepted, because they report the shutdown.
    void retire() {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The check cannot fail, and ends by itself.
    private void monitor() {
        if (!pool.getQueue().isEmpty() && monitored.compareAndSet(false, true)) {
            long completed = pool.getCompletedTaskCount();
            timer.schedule(() -> check(completed), STALL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check(long completedBefore) {
        boolean stalled = !pool.getQueue().isEmpty() && pool.getCompletedTaskCount() == completedBefore;
        pool.setCorePoolSize(
                stalled ? Math.min(MAX_THREADS, Math.max(MIN_THREADS, pool.getActiveCount() + 1)) : MIN_THREADS);
        monitored.set(false);
        monitor();
    }
}
