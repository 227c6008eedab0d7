package io.fci.guard.executor.process;

import io.fci.guard.linux.BootClock;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Holds output until it is on the disk. At a limit it drops the oldest lines, because the newest ones explain a
/// failure. Any thread may append; one thread takes.
///
/// The bytes are outside the heap: the lease thread would wait while a garbage collection copies them.
final class OutputBuffer {
    static final int BLOCK_BYTES = 8 << 10;
    private static final long EACH_BYTE = 0x0101_0101_0101_0101L;

    /// Output that was lost at one place in a file.
    record Dropped(long lines, long bytes) {
        static final Dropped NOTHING = new Dropped(0, 0);

        Dropped plus(Dropped more) {
            return new Dropped(lines + more.lines, bytes + more.bytes);
        }
    }

    /// @param dropped what is missing before `bytes`
    /// @param end how many bytes the source had printed at the end of this batch
    record Batch(OutputSource source, Dropped dropped, ByteBuffer bytes, long end) {}

    private record Waiter(long end, Runnable then) {}

    private static final class Backlog {
        /// The unwritten bytes of a block lie between its position and its limit.
        final ArrayDeque<ByteBuffer> blocks = new ArrayDeque<>();
        final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
        long received;
        long buffered;
        /// How many of the received bytes the writer has finished with.
        long settled;
        Dropped dropped = Dropped.NOTHING;
        boolean startsMidLine;
    }

    private final int blocksPerSource;
    private final Map<OutputSource, Backlog> backlogs = new HashMap<>();
    private final Set<OutputSource> pending = new LinkedHashSet<>();
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private final long[] scratch = new long[BLOCK_BYTES / Long.BYTES];
    private int unallocatedBlocks;
    private boolean urgent;

    OutputBuffer(int bytesPerSource, int totalBytes) {
        blocksPerSource = bytesPerSource / BLOCK_BYTES;
        unallocatedBlocks = totalBytes / BLOCK_BYTES;
    }

    synchronized void append(OutputSource source, ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return;
        }
        var backlog = backlogs.computeIfAbsent(source, _ -> new Backlog());
        while (bytes.hasRemaining()) {
            if (backlog.blocks.isEmpty() || backlog.blocks.getLast().limit() == BLOCK_BYTES) {
                backlog.blocks.add(blockFor(backlog).limit(0));
            }
            var block = backlog.blocks.getLast();
            int at = block.limit();
            int count = Math.min(bytes.remaining(), BLOCK_BYTES - at);
            block.limit(at + count).put(at, bytes, bytes.position(), count);
            bytes.position(bytes.position() + count);
            backlog.received += count;
            backlog.buffered += count;
        }
        urgent |= backlog.blocks.size() > blocksPerSource / 8;
        if ((pending.add(source) && pending.size() == 1) || urgent) {
            notifyAll();
        }
    }

    private ByteBuffer blockFor(Backlog backlog) {
        if (backlog.blocks.size() >= blocksPerSource) {
            return dropOldestBlock(backlog);
        }
        if (!free.isEmpty()) {
            return free.pop();
        }
        if (unallocatedBlocks > 0) {
            unallocatedBlocks--;
            return ByteBuffer.allocateDirect(BLOCK_BYTES);
        }
        // So that a flood does not displace the output of a quiet process.
        var largest = backlog;
        for (var other : backlogs.values()) {
            largest = other.blocks.size() > largest.blocks.size() ? other : largest;
        }
        return dropOldestBlock(largest);
    }

    private ByteBuffer dropOldestBlock(Backlog backlog) {
        var block = backlog.blocks.removeFirst();
        drop(backlog, block, block.remaining());
        return block;
    }

    private void drop(Backlog backlog, ByteBuffer block, int count) {
        if (count > 0) {
            backlog.dropped = backlog.dropped.plus(measure(block.slice(block.position(), count)));
            backlog.buffered -= count;
            block.position(block.position() + count);
            backlog.startsMidLine = block.get(block.position() - 1) != '\n';
        }
    }

    /// Scans eight bytes at a time, because a flood spends most of the reader's time here.
    private Dropped measure(ByteBuffer bytes) {
        long lines = 0;
        var words = bytes.order(ByteOrder.nativeOrder()).asLongBuffer();
        while (words.hasRemaining()) {
            int count = Math.min(words.remaining(), scratch.length);
            words.get(scratch, 0, count);
            for (int i = 0; i < count; i++) {
                lines += lineBreaks(scratch[i]);
            }
        }
        for (int i = bytes.position() + words.position() * Long.BYTES; i < bytes.limit(); i++) {
            lines += bytes.get(i) == '\n' ? 1 : 0;
        }
        return new Dropped(lines, bytes.remaining());
    }

    private static long lineBreaks(long word) {
        long difference = word ^ ('\n' * EACH_BYTE);
        long low = 0x7f * EACH_BYTE;
        // The top bit of a byte is set here unless that byte of the difference is zero.
        long others = ((difference & low) + low) | difference;
        // The multiplication adds all bytes into the highest one.
        return (((~others >>> 7) & EACH_BYTE) * EACH_BYTE) >>> 56;
    }

    /// Runs `then` when everything that the source has appended so far is written or dropped: at once, or on the thread
    /// that calls [#finish].
    void afterWritten(OutputSource source, Runnable then) {
        synchronized (this) {
            var backlog = backlogs.get(source);
            if (backlog != null && backlog.settled < backlog.received) {
                backlog.waiters.add(new Waiter(backlog.received, then));
                urgent = true;
                notifyAll();
                return;
            }
        }
        then.run();
    }

    synchronized List<OutputSource> sources() {
        return List.copyOf(backlogs.keySet());
    }

    /// Waits for sources with output to take.
    ///
    /// @param lingerNanos how long small amounts accumulate first, so that a steady trickle costs few writes
    synchronized List<OutputSource> awaitPending(long lingerNanos) throws InterruptedException {
        long end = BootClock.now() + lingerNanos;
        for (long left = lingerNanos; !urgent && left > 0; left = end - BootClock.now()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        while (pending.isEmpty()) {
            wait();
        }
        urgent = false;
        return List.copyOf(pending);
    }

    /// Moves the oldest output of a pending source into `into`. The caller must [#finish] the batch before the next.
    synchronized Batch take(OutputSource source, ByteBuffer into) {
        var backlog = backlogs.get(source);
        dropRestOfLine(backlog);
        into.clear();
        while (!backlog.blocks.isEmpty() && backlog.blocks.getFirst().remaining() <= into.remaining()) {
            var block = backlog.blocks.removeFirst();
            into.put(block);
            free.push(block);
        }
        backlog.buffered -= into.position();
        if (backlog.blocks.isEmpty()) {
            pending.remove(source);
        } else {
            urgent = true;
        }
        var batch = new Batch(source, backlog.dropped, into.flip(), backlog.received - backlog.buffered);
        backlog.dropped = Dropped.NOTHING;
        return batch;
    }

    /// A fragment could be the end of a secret, which no mask would match. A line longer than a block keeps its end.
    private void dropRestOfLine(Backlog backlog) {
        if (backlog.startsMidLine && !backlog.blocks.isEmpty()) {
            var block = backlog.blocks.getFirst();
            for (int i = block.position(); i < block.limit(); i++) {
                if (block.get(i) == '\n') {
                    drop(backlog, block, i + 1 - block.position());
                    break;
                }
            }
        }
        backlog.startsMidLine = false;
    }

    /// @param written if false, the batch counts as dropped
    void finish(Batch batch, boolean written) {
        var due = new ArrayList<Runnable>();
        synchronized (this) {
            var backlog = backlogs.get(batch.source());
            if (!written) {
                backlog.dropped = backlog.dropped.plus(batch.dropped()).plus(measure(batch.bytes().rewind()));
            }
            backlog.settled = batch.end();
            while (!backlog.waiters.isEmpty() && backlog.waiters.getFirst().end() <= batch.end()) {
                due.add(backlog.waiters.removeFirst().then());
            }
            if (written && backlog.settled == backlog.received) {
                backlogs.remove(batch.source());
            }
        }
        due.forEach(Runnable::run);
    }
}
