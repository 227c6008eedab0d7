package io.fci.guard.executor.process;

import io.fci.guard.linux.Room;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// What programs print last that run for a moment, to look or to take back: `<run>/said/<number>`, and each file is gone with its program.
/// That is memory on most machines, so one that prints without end is kept short while it does.
public final class LastWords {
    static final int MOST_BYTES = 1_024;
    static final long LIMIT = 1 << 20;

    private final Path directory;
    private final Log log;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Path> written = ConcurrentHashMap.newKeySet();
    private volatile Runnable onUse = () -> {};

    /// @param run the run directory
    public LastWords(Path run, Log log) throws IOException {
        this.directory = run.resolve("said");
        this.log = log;
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(
                "rwx------")));
        // Nobody asks for what an earlier guard was told.
        try (var old = Files.newDirectoryStream(directory)) {
            for (var file : old) {
                Files.delete(file);
            }
        }
    }

    /// @param whole there was nothing before
    record Said(String text, boolean whole) {}

    /// @param listener runs after [#isInUse] has become true, and must not block
    public void onUse(Runnable listener) {
        onUse = listener;
    }

    public boolean isInUse() {
        return !written.isEmpty();
    }

    /// A file that the next program makes.
    Path next() {
        var file = directory.resolve(Long.toString(numbers.incrementAndGet()));
        written.add(file);
        onUse.run();
        return file;
    }

    /// Bytes that are no text are replaced. The file is gone then, and one that nobody made says nothing.
    Said take(Path file) throws IOException {
        written.remove(file);
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.DELETE_ON_CLOSE)) {
            long before = Math.max(0, channel.size() - MOST_BYTES);
            var bytes = ByteBuffer.allocate(MOST_BYTES);
            channel.position(before);
            while (channel.read(bytes) > 0) {
                // Until it is full, or the file ends.
            }
            return new Said(new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8), before == 0);
        } catch (NoSuchFileException e) {
            return new Said("", true);
        }
    }

    /// Called several times a second: between two calls a file grows by what a program writes in that time.
    public void shorten() {
        for (var file : written) {
            try {
                long size = Files.size(file);
                if (size > LIMIT) {
                    Room.giveBack(file, size - LIMIT);
                }
            } catch (NoSuchFileException e) {
                // It has not begun, or is over.
                continue;
            } catch (IOException e) {
                // A file that was taken meanwhile has disappeared for a good reason.
                if (written.remove(file)) {
                    log.warn("Cannot limit the size of an output file", "file", file, "error", e.getMessage());
                }
            }
        }
    }
}
