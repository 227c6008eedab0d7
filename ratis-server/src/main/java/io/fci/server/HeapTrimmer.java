package io.fci.server;

import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns old garbage to the system. JDK 25's serial collector grows the heap to its maximum before the first full
/// collection, however little of it is live.
final class HeapTrimmer implements AutoCloseable {

    static final long MIN_BYTES = 128 << 20;
    /// Uninterrupted writes postpone a collection for at most this many checks.
    static final int MAX_BUSY_CHECKS = 60;
    /// The same for a node whose heartbeats keep arriving late.
    static final int MAX_SUSPENDED_CHECKS = 300;
    /// Longer than the failover of a full node.
    static final int FAILOVER_CHECKS = 10;

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(HeapTrimmer.class);

    private final LongSupplier revision;
    private final LongSupplier usedBytes;
    private final Runnable collector;
    private final BackgroundTask task = new BackgroundTask("heap trimmer").onPlatformThread();
    private final AtomicInteger suspendedChecks = new AtomicInteger();
    private int busyChecks;
    private long lastRevision = -1;
    private long liveBytes;

    HeapTrimmer(LongSupplier revision, LongSupplier usedBytes, Runnable collector) {
        this.revision = revision;
        this.usedBytes = usedBytes;
        this.collector = collector;
    }

    static HeapTrimmer start(LongSupplier revision, Clock clock) {
        var runtime = Runtime.getRuntime();
        var trimmer = new HeapTrimmer(revision, () -> runtime.totalMemory() - runtime.freeMemory(),
                () -> collect(clock));
        trimmer.task.every(INTERVAL, trimmer::check);
        return trimmer;
    }

    /// Logs the pause, because a long one explains the election that follows it.
    private static void collect(Clock clock) {
        var runtime = Runtime.getRuntime();
        long before = runtime.totalMemory();
        long start = clock.monotonicNanos();
        System.gc();
        long pauseMillis = (clock.monotonicNanos() - start) / 1_000_000;
        LOG.info("Trimmed the heap: pause_ms={} before_mib={} after_mib={}", pauseMillis,
                before >> 20, runtime.totalMemory() >> 20);
    }

    /// The state does not change while a failed node's lease expires, but a pause would delay the takeover. Thread-safe.
    void suspendForFailover() {
        suspendedChecks.set(FAILOVER_CHECKS);
    }

    /// A collection pauses the daemon, so it waits until the state has not changed between two checks.
    void check() {
        long previous = lastRevision;
        lastRevision = revision.getAsLong();
        long used = usedBytes.getAsLong();
        liveBytes = Math.min(liveBytes, used);
        boolean suspended = suspendedChecks.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        if (used < Math.max(MIN_BYTES, 2 * liveBytes)) {
            return;
        }
        boolean quiet = !suspended && lastRevision == previous;
        if (quiet || ++busyChecks > (suspended ? MAX_SUSPENDED_CHECKS : MAX_BUSY_CHECKS)) {
            collector.run();
            liveBytes = usedBytes.getAsLong();
            busyChecks = 0;
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
