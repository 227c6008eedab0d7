package io.fci.guard.executor.process;

import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Descriptor;
import io.fci.guard.linux.News;
import io.fci.guard.linux.OutputPipe;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.Wakeup;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// Carries the output of processes from their pipes to [OutputFiles], so that no process waits for the disk. One thread
/// reads all pipes into an [OutputBuffer], and another writes the files. Thread-safe.
///
/// Both threads keep the guard's real-time priority: every garbage collection waits for all threads, so a preempted one
/// would delay the lease thread. Instead each pauses after a small piece of work, and so uses about a tenth of a
/// CPU at most.
public final class OutputCapture {
    static final int BYTES_PER_SOURCE = 1 << 20;
    private static final int TOTAL_BYTES = 8 << 20;

    /// The usual capacity of a pipe.
    private static final int CHUNK_BYTES = 64 << 10;
    /// A process can enlarge its pipe to 1 MiB without privileges.
    private static final int MAX_CHUNKS_PER_PIPE = 16;
    private static final int READS_PER_PAUSE = 16;
    private static final long READ_PAUSE_NANOS = 1_000_000;
    private static final long WRITE_PAUSE_NANOS = 250_000;
    /// About 16 MB a second, because the Raft log is on the same disk.
    private static final long WRITE_PAUSE_NANOS_PER_BYTE = 60;
    private static final int PAUSE_PER_WORK = 9;
    /// Longer work was mostly waiting, for the disk or a CPU.
    private static final long MAX_PAUSE_NANOS = 10_000_000;
    private static final long LINGER_NANOS = 50_000_000;
    private static final long RETRY_NANOS = 100_000_000;
    private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;
    private static final int IDLE_MILLIS = 60_000;
    private static final int MAX_DRAINS = 4_096;
    private static final long STUCK_MILLIS = 500;
    private static final int MAX_STUCK_READERS = 16;
    private static final long WAKEUP = 0;
    private static final long NOT_WRITING = Long.MAX_VALUE;

    private record Input(OutputSource source, OutputPipe pipe) {}

    private record Read(long count, long number) {}

    private record Drain(OutputSource source, Runnable then) {}

    private final OutputFiles files;
    private final long timeoutNanos;
    private final Chores chores;
    private final Log log;
    private final OutputBuffer buffer = new OutputBuffer(BYTES_PER_SOURCE, TOTAL_BYTES);
    /// Bounded by the number of processes alive.
    private final Map<Long, Input> inputs = new ConcurrentHashMap<>();
    private final Queue<Drain> drains = new ArrayBlockingQueue<>(MAX_DRAINS);
    private final AtomicLong numbers = new AtomicLong(WAKEUP);
    private final AtomicLong nextWarningNanos = new AtomicLong();
    private final News news = new News();
    private final Wakeup wakeup = new Wakeup();
    private volatile long writingSinceNanos = NOT_WRITING;

    private final AtomicInteger stuckReaders = new AtomicInteger();
    private volatile Reader reader = new Reader();
    /// What the last check found the reader doing.
    private Optional<Read> lastRead = Optional.empty();

    /// @param timeout how long [#afterWritten] waits for the disk
    public OutputCapture(OutputFiles files, Duration timeout, Chores chores, Log log) throws SystemCallException {
        this.files = files;
        this.timeoutNanos = timeout.toNanos();
        this.chores = chores;
        this.log = log;
        news.add(wakeup.descriptor(), WAKEUP);
        // Links the system calls now, and not during the first takeover.
        open(new OutputSource("", "")).close();
        reader.start();
        chores.every(STUCK_MILLIS, "output reader", this::replaceStuckReader);
        Thread.ofPlatform().daemon().name("output writer").start(this::writeFiles);
    }

    /// The output for a process that is about to start. The caller closes it after the start, and it is read until the
    /// process and its descendants have closed it too.
    Descriptor open(OutputSource source) throws SystemCallException {
        var pipe = OutputPipe.open();
        long number = numbers.incrementAndGet();
        inputs.put(number, new Input(source, pipe));
        try {
            news.add(pipe.reading(), number);
        } catch (SystemCallException e) {
            inputs.remove(number);
            // Only the reader may close a descriptor that it could be draining.
            afterRead(source, pipe.reading()::close);
            pipe.writing().close();
            throw e;
        }
        return pipe.writing();
    }

    /// Adds the guard's own text before the output of a process that has not started yet.
    void printBefore(OutputSource source, String text) {
        buffer.append(source, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// Adds the guard's own text after everything that the resource has printed so far.
    void printAfter(OutputSource source, String text) {
        afterRead(source, () -> printBefore(source, text));
    }

    /// Runs `then` once: when everything that the resource has printed so far is in its file, or after the timeout. The
    /// time for which the disk has already stalled counts. Does not block, and `then` must not block either.
    public void afterWritten(OutputSource source, Runnable then) {
        long leftNanos = timeoutNanos - Math.max(0, BootClock.now() - writingSinceNanos);
        if (leftNanos <= 0) {
            then.run();
            return;
        }
        var done = new AtomicBoolean();
        Runnable once = () -> {
            if (!done.getAndSet(true)) {
                then.run();
            }
        };
        var timeout = chores.after(Math.ceilDiv(leftNanos, 1_000_000), "waiting for output to be written", once::run);
        afterRead(source, () -> buffer.afterWritten(source, () -> {
            once.run();
            timeout.cancel(false);
        }));
    }

    /// Like [#afterWritten] for all resources, but blocks.
    public void flush() throws InterruptedException {
        // In the direction of the flow, so that output on its way is not missed.
        var sources = new HashSet<OutputSource>();
        inputs.values().forEach(input -> sources.add(input.source()));
        sources.addAll(buffer.sources());
        var written = new CountDownLatch(sources.size());
        sources.forEach(source -> afterWritten(source, written::countDown));
        if (!written.await(timeoutNanos, TimeUnit.NANOSECONDS)) {
            log.warn("Timed out writing the output of resources");
        }
    }

    /// Callers leave the reading to the reader thread, because even a non-blocking read waits for the pipe's lock.
    private void afterRead(OutputSource source, Runnable then) {
        if (drains.offer(new Drain(source, then))) {
            wakeup.wake();
        } else {
            then.run();
        }
    }

    /// Even a non-blocking read waits for the pipe's lock, which a process holds while it splices from a volume that
    /// hangs. That pipe is left to its reader, and a new one serves the others.
    private void replaceStuckReader() {
        var read = reader.current.get();
        boolean stuck = read.isPresent() && read.equals(lastRead) && stuckReaders.get() < MAX_STUCK_READERS;
        lastRead = read;
        if (stuck && reader.abandon(read)) {
            lastRead = Optional.empty();
            reader = new Reader();
            reader.start();
        }
    }

    private final class Reader {
        /// Present during the system call. Whichever thread takes it back decides whether this reader continues.
        final AtomicReference<Optional<Read>> current = new AtomicReference<>(Optional.empty());
        private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_BYTES);
        private boolean abandoned;
        private long reads;
        private int bytesSincePause;
        private int readsSincePause;
        private long readingSinceNanos;

        void start() {
            Thread.ofPlatform().daemon().name("output reader").start(this::run);
        }

        /// Hides the pipe from the next reader, until this one has returned from it.
        synchronized boolean abandon(Optional<Read> read) {
            if (!current.compareAndSet(read, Optional.empty())) {
                return false;
            }
            stuckReaders.incrementAndGet();
            try {
                news.remove(inputs.remove(read.orElseThrow().number()).pipe().reading());
            } catch (SystemCallException e) {
                warn("Cannot set a blocked pipe aside", e);
            }
            return true;
        }

        private void run() {
            while (!abandoned) {
                try {
                    round();
                } catch (SystemCallException | RuntimeException e) {
                    // An uncaught exception would end the guard, and all groups with it.
                    warn("Cannot read the output of resources", e);
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
            stuckReaders.decrementAndGet();
        }

        private void round() throws SystemCallException {
            // First, because an abandoned reader may have taken the wake-up.
            while (!abandoned && !drains.isEmpty()) {
                var drain = drains.remove();
                drain(drain.source());
                drain.then().run();
            }
            if (bytesSincePause > 0) {
                pause();
            }
            var ready = abandoned ? List.<Long>of() : news.await(IDLE_MILLIS);
            readingSinceNanos = BootClock.now();
            for (long number : ready) {
                if (number != WAKEUP) {
                    read(number);
                } else if (!abandoned) {
                    wakeup.reset();
                }
            }
        }

        private void drain(OutputSource source) {
            inputs.forEach((number, input) -> {
                boolean more = input.source().equals(source);
                for (int i = 0; more && i < MAX_CHUNKS_PER_PIPE; i++) {
                    more = read(number);
                }
            });
        }

        /// @return whether more may be waiting
        private boolean read(long number) {
            var input = inputs.get(number);
            if (input == null || abandoned) {
                return false;
            }
            int count = 0;
            try {
                boolean open = readChunk(number, input);
                count = chunk.remaining();
                buffer.append(input.source(), chunk);
                if (abandoned) {
                    inputs.put(number, input);
                    news.add(input.pipe().reading(), number);
                } else if (!open) {
                    news.remove(input.pipe().reading());
                    inputs.remove(number);
                    input.pipe().reading().close();
                }
            } catch (SystemCallException | RuntimeException e) {
                // The other pipes must still be read.
                warn("Cannot read the output of a resource", e);
                pause();
            }
            bytesSincePause += count;
            readsSincePause++;
            if (bytesSincePause >= CHUNK_BYTES || readsSincePause >= READS_PER_PAUSE) {
                pause();
            }
            return count == CHUNK_BYTES;
        }

        private boolean readChunk(long number, Input input) throws SystemCallException {
            var read = Optional.of(new Read(++reads, number));
            current.set(read);
            try {
                return input.pipe().read(chunk);
            } finally {
                synchronized (this) {
                    abandoned = !current.compareAndSet(read, Optional.empty());
                }
            }
        }

        private void pause() {
            bytesSincePause = 0;
            readsSincePause = 0;
            pauseAfterWork(readingSinceNanos, READ_PAUSE_NANOS);
            readingSinceNanos = BootClock.now();
        }
    }

    private static void pauseAfterWork(long beganNanos, long minNanos) {
        LockSupport.parkNanos(Math.clamp(PAUSE_PER_WORK * (BootClock.now() - beganNanos), minNanos, MAX_PAUSE_NANOS));
    }

    private void writeFiles() {
        var bytes = ByteBuffer.allocateDirect(CHUNK_BYTES);
        while (true) {
            try {
                for (var source : buffer.awaitPending(LINGER_NANOS)) {
                    long began = BootClock.now();
                    var batch = buffer.take(source, bytes);
                    buffer.finish(batch, write(batch));
                    pauseAfterWork(began, WRITE_PAUSE_NANOS + bytes.limit() * WRITE_PAUSE_NANOS_PER_BYTE);
                }
            } catch (RuntimeException e) {
                warn("Cannot write the output of resources", e);
                LockSupport.parkNanos(RETRY_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private boolean write(OutputBuffer.Batch batch) {
        writingSinceNanos = BootClock.now();
        try {
            files.append(batch.source(), batch.dropped(), batch.bytes().duplicate());
            return true;
        } catch (IOException e) {
            warn("Cannot write to an output file, dropping output", e);
            return false;
        } finally {
            writingSinceNanos = NOT_WRITING;
        }
    }

    /// A full disk fails every write, so repetitions are left out.
    private void warn(String message, Exception error) {
        long now = BootClock.now();
        long next = nextWarningNanos.get();
        if (now >= next && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
            log.warn(message, "error", error);
        }
    }
}
