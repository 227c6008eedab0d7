package io.fci.guard.executor.process;

import io.fci.guard.linux.BootClock;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Moves output from an [OutputBuffer] to [OutputFiles] on its own thread, the only one that waits for the disk.
final class OutputWriter {
    private static final int BATCH_BYTES = 64 << 10;
    private static final long WRITE_PAUSE_NANOS = 250_000;
    /// About 16 MB a second, because the Raft log is on the same disk.
    private static final long WRITE_PAUSE_NANOS_PER_BYTE = 60;
    private static final long LINGER_NANOS = 50_000_000;
    private static final long NOT_WRITING = Long.MAX_VALUE;

    private final OutputBuffer buffer;
    private final OutputFiles files;
    private final OutputWarnings warnings;
    private volatile long writingSinceNanos = NOT_WRITING;

    OutputWriter(OutputBuffer buffer, OutputFiles files, OutputWarnings warnings) {
        this.buffer = buffer;
        this.files = files;
        this.warnings = warnings;
        Thread.ofPlatform().daemon().name("output writer").start(this::writeFiles);
    }

    /// How long the write in progress has taken so far; 0 if there is none.
    long stalledNanos() {
        return Math.max(0, BootClock.now() - writingSinceNanos);
    }

    private void writeFiles() {
        var bytes = ByteBuffer.allocateDirect(BATCH_BYTES);
        while (true) {
            try {
                for (var source : buffer.awaitPending(LINGER_NANOS)) {
                    long began = BootClock.now();
                    var batch = buffer.take(source, bytes);
                    buffer.finish(batch, write(batch));
                    OutputPacing.pauseAfterWork(began, WRITE_PAUSE_NANOS + bytes.limit() * WRITE_PAUSE_NANOS_PER_BYTE);
                }
            } catch (RuntimeException e) {
                warnings.warn("Cannot write the output of resources", e);
                OutputPacing.pauseAfterError();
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
            warnings.warn("Cannot write to an output file, dropping output", e);
            return false;
        } finally {
            writingSinceNanos = NOT_WRITING;
        }
    }
}
