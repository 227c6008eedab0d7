package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.support.Causes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Finds out what a disk can still do by doing it: makes a file, has it written through, removes it. That is what a vote needs,
/// and it fails where no inode is left or the file system became read-only, although there is room.
///
/// A disk that stands still keeps whoever asks it, in the kernel and out of reach of every signal. So each attempt has a thread of
/// its own, and nobody waits for it longer than he wants to.
public final class DiskProbe {
    private static final String NAME = "disk-probe";

    private final Path directory;
    private volatile Optional<Thread> last = Optional.empty();

    public DiskProbe(Path directory) {
        this.directory = directory;
    }

    /// Completes with the number of bytes that this process may still write there, or with what the disk objected.
    public CompletableFuture<Long> attempt() {
        var answer = new CompletableFuture<Long>();
        var thread = Thread.ofPlatform().daemon().name("raft-disk").start(() -> {
            try {
                answer.complete(write());
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(e);
            }
        });
        last = Optional.of(thread);
        return answer;
    }

    /// @return whether no attempt is under way any more
    public boolean awaitEnd(Duration longest) throws InterruptedException {
        var thread = last;
        return thread.isEmpty() || thread.get().join(longest);
    }

    private long write() throws IOException {
        long usable = Files.getFileStore(directory).getUsableSpace();
        if (usable < DiskWatch.LEAST_BYTES) {
            return usable;
        }
        var file = directory.resolve(NAME);
        Files.deleteIfExists(file);
        // Somebody who starts a second daemon here by mistake must not disturb the first one.
        try (var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[]{1}));
            channel.force(true);
        }
        Files.deleteIfExists(file);
        return usable;
    }

    /// What an attempt that failed says of the disk.
    static String objection(Path directory, CompletionException failure) {
        return "no file can be written on the disk of the log: " + Causes.sentence(failure) + ", at " + directory
                + "; look for a full disk, for inodes (df -i) and for a file system that became read-only";
    }
}
