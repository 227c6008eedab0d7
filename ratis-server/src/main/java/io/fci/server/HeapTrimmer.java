package io.fci.server;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns old garbage to the system. JDK 25's serial collector grows the heap to its maximum before the first full
/// collection, however little of it is live.
final class HeapTrimmer implements AutoCloseable {

    static final long MIN_BYTES = 128 << 20;

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(HeapTrimmer.class);

    private final LongSupplier revision;
    private final LongSupplier usedBytes;
    private final Runnable collector;
    private final Thread thread = Thread.ofPlatform().daemon().name("heap-trimmer").unstarted(this::run);
    private long lastRevision = -1;
    private long liveBytes;

    HeapTrimmer(LongSupplier revision, LongSupplier usedBytes, Runnable collector) {
        this.revision = revision;
        this.usedBytes = usedBytes;
        this.collector = collector;
    }

    static HeapTrimmer start(LongSupplier revision) {
        var runtime = Runtime.getRuntime();
        var trimmer = new HeapTrimmer(revision, () -> runtime.totalMemory() - runtime.freeMemory(), System::gc);
        trimmer.thread.start();
        return trimmer;
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                check();
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped trimming the heap");
        }
    }

    /// A collection pauses the daemon, so it waits until the state has not changed between two checks.
    void check() {
        long previous = lastRevision;
        lastRevision = revision.getAsLong();
        long used = usedBytes.getAsLong();
        liveBytes = Math.min(liveBytes, used);
        if (lastRevision == previous && used >= Math.max(MIN_BYTES, 2 * liveBytes)) {
            collector.run();
            liveBytes = usedBytes.getAsLong();
            LOG.debug("Trimmed the heap: before_bytes={} after_bytes={}", used, liveBytes);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
