package io.fci.guard.executor.process;

import io.fci.guard.log.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;

/// Writes what processes print to `<data>/output/<group>/<resource>.log`, and keeps the part before that as `.log.1`.
/// Every method may wait for the disk.
///
/// Readers follow a file across a rotation: the older part is put in its place after the file was emptied, and begins
/// where the file began.
public final class OutputFiles {
    static final long LIMIT = 1 << 20;
    /// By how much a file may exceed the limit while its last line is incomplete.
    private static final long LINE_ALLOWANCE = 64 << 10;

    /// For so long after its last word somebody may want to know what a process printed, also when its group is deleted or runs elsewhere.
    static final Duration KEPT = Duration.ofDays(30);

    private final Path directory;
    private final Log log;

    public OutputFiles(Path data, Log log) {
        this.directory = data.resolve("output");
        this.log = log;
    }

    /// @param dropped is reported in a line before `bytes`
    synchronized void append(OutputSource source, OutputBuffer.Dropped dropped, ByteBuffer bytes) throws IOException {
        var file = directory.resolve(source.group()).resolve(source.resource() + ".log");
        try (var channel = open(file)) {
            if (dropped.bytes() > 0) {
                write(channel, StandardCharsets.UTF_8.encode((endsInsideLine(file) ? "\n" : "") + "fci: dropped "
                        + dropped.lines() + " lines (" + dropped.bytes() + " bytes) that could not be written\n"));
            }
            long room = LIMIT - channel.size();
            if (bytes.remaining() > room) {
                // Readers would show a line that is split between the two files as two lines.
                int lines = lengthOfCompleteLines(bytes);
                if (lines > Math.max(0, room) || bytes.remaining() > room + LINE_ALLOWANCE) {
                    int before = lines > 0 ? lines : bytes.remaining();
                    try {
                        write(channel, bytes.slice(bytes.position(), before));
                    } finally {
                        rotate(file, channel);
                    }
                    bytes.position(bytes.position() + before);
                }
            }
            write(channel, bytes);
        }
    }

    private static FileChannel open(Path file) throws IOException {
        // Tested first, because the call would usually throw and catch an exception.
        if (!Files.isDirectory(file.getParent())) {
            Files.createDirectories(file.getParent());
        }
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
    }

    private static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private static boolean endsInsideLine(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            var last = ByteBuffer.allocate(1);
            return channel.read(last, Math.max(0, channel.size() - 1)) == 1 && last.get(0) != '\n';
        }
    }

    private static int lengthOfCompleteLines(ByteBuffer bytes) {
        int length = bytes.remaining();
        while (length > 0 && bytes.get(bytes.position() + length - 1) != '\n') {
            length--;
        }
        return length;
    }

    /// Copies instead of renaming, so that the file always exists and `tail -f` follows it.
    private void rotate(Path file, FileChannel channel) throws IOException {
        var copy = file.resolveSibling(file.getFileName() + ".new");
        try (var from = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
                var to = FileChannel.open(copy, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS)) {
            // An earlier release may have left a file of any size.
            long size = from.size();
            for (long at = Math.max(0, size - 2 * LIMIT), more = 1; more > 0; at += more) {
                more = from.transferTo(at, size - at, to);
            }
        } catch (IOException e) {
            // A full disk is one more reason to empty the file.
            log.warn("Cannot save rotated output, discarding it", "file", file, "error", e);
            channel.truncate(0);
            Files.deleteIfExists(copy);
            return;
        }
        channel.truncate(0);
        Files.move(copy, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Removes what nobody has written to for long.
    ///
    /// @param isHere whether a group is on this node: what it runs may have nothing to say
    public void removeOld(Predicate<String> isHere, Instant now) {
        try (var groups = Files.newDirectoryStream(directory,
                path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))) {
            for (var group : groups) {
                removeOld(group, isHere, now);
            }
        } catch (NoSuchFileException e) {
            return;
        } catch (IOException | DirectoryIteratorException | UncheckedIOException e) {
            log.warn("Cannot remove old output files", "directory", directory, "error", e);
        }
    }

    private synchronized void removeOld(Path group, Predicate<String> isHere, Instant now) throws IOException {
        if (isHere.test(group.getFileName().toString())) {
            return;
        }
        try (var files = Files.list(group)) {
            var all = files.toList();
            for (var file : all) {
                if (Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant().isAfter(now.minus(KEPT))) {
                    return;
                }
            }
            for (var file : all) {
                Files.delete(file);
            }
        }
        Files.delete(group);
    }
}
