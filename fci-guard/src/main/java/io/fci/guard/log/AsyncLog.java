package io.fci.guard.log;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Filters entries by level and passes them to a writer thread, because the reader of the log may be slow or gone and
/// the lease thread must not wait for it. Entries that do not fit into the queue are dropped, and their number is logged.
public final class AsyncLog implements Log {
    static final int CAPACITY = 256;

    private final BlockingQueue<LogEntry> entries = new ArrayBlockingQueue<>(CAPACITY);
    private final AtomicLong dropped = new AtomicLong();
    private final Level threshold;
    private final Consumer<LogEntry> output;

    /// @param output may block
    public AsyncLog(Level threshold, Consumer<LogEntry> output) {
        this.threshold = threshold;
        this.output = output;
        Thread.ofPlatform().daemon().name("log").start(this::run);
    }

    @Override
    public void write(LogEntry entry) {
        if (threshold.includes(entry.level()) && !entries.offer(entry)) {
            dropped.incrementAndGet();
        }
    }

    private void run() {
        try {
            while (true) {
                output.accept(entries.take());
                long lost = dropped.getAndSet(0);
                if (lost > 0) {
                    // Never filtered: the dropped entries may have been errors.
                    output.accept(new LogEntry(threshold == Level.ERROR ? Level.ERROR : Level.WARN,
                            System.currentTimeMillis(), "Log queue overflowed", List.of("dropped", lost)));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
