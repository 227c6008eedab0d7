package io.fci.guard.executor.process;

import io.fci.guard.log.Log;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// What processes print: `<data>/output/<group>/<resource>.log`, and the part before that as `.log.1`. The process writes
/// the file itself, so nothing of it waits for a reader; the file is emptied when it has grown, and since it was opened
/// for appending the process goes on at its new end.
///
/// Readers follow it across that: the part before is put in its place after the file was emptied, and begins where the file
/// began. When very much was printed within a second its beginning is not kept, and its first line says so.
public final class OutputFiles {
    static final long LIMIT = 1 << 20;

    /// For so long after its last word somebody may want to know what a process printed, also when its group is deleted or runs elsewhere.
    static final Duration KEPT = Duration.ofDays(30);

    private static final int OLD_SECONDS = 3_600;

    /// What is written while a part is copied is copied, too, unless somebody writes as fast as the disk.
    private static final int ROUNDS = 16;

    private final Path directory;
    private final Log log;
    private final Set<Path> used = ConcurrentHashMap.newKeySet();
    private int seconds;

    public OutputFiles(Path data, Log log) {
        this.directory = data.resolve("output");
        this.log = log;
    }

    /// The file for a process that is about to start.
    synchronized Path prepare(String group, String resource) throws IOException {
        var file = directory.resolve(group).resolve(resource + ".log");
        // Tested first, because both calls would usually throw and catch an exception under the lock.
        if (!Files.isDirectory(file.getParent())) {
            Files.createDirectories(file.getParent());
        }
        if (file.toFile().length() > LIMIT) {
            bound(file);
        }
        used.add(file);
        return file;
    }

    /// Puts warnings about a start into the node's log and before the process's own output.
    void warn(Path file, List<String> warnings) {
        for (var warning : warnings) {
            log.warn("Invalid line in an environment file", "line", warning);
            try {
                Files.writeString(file, "fci: " + warning + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND,
                        LinkOption.NOFOLLOW_LINKS);
            } catch (IOException e) {
                log.warn("Cannot write to an output file", "file", file, "error", e);
            }
        }
    }

    /// Removes what nobody has written to for long.
    ///
    /// @param isHere whether a group is on this node: what it runs may have nothing to say
    void removeOld(Predicate<String> isHere, Instant now) {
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
                used.remove(file);
                Files.delete(file);
            }
        }
        Files.delete(group);
    }

    /// Called every second: between two calls a file grows by what a process writes in that time.
    ///
    /// @param isHere whether a group is on this node
    public void tidy(Predicate<String> isHere) {
        bound();
        seconds++;
        if (seconds % OLD_SECONDS == 0) {
            removeOld(isHere, Instant.now());
        }
    }

    private void bound() {
        for (var file : used) {
            try {
                // Most files are small, and one stat is far cheaper than opening them.
                if (file.toFile().length() > LIMIT) {
                    bound(file);
                }
            } catch (IOException e) {
                used.remove(file);
                log.warn("Cannot rotate an output file, so its size is no longer limited", "file", file, "error", e);
            }
        }
    }

    private void bound(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS)) {
            if (channel.size() <= LIMIT) {
                return;
            }
            var copy = file.resolveSibling(file.getFileName() + ".new");
            try {
                drain(channel, copy);
            } catch (IOException e) {
                // A full disk is one more reason to empty the file.
                log.warn("Cannot save rotated output, discarding it", "file", file, "error", e);
                channel.truncate(0);
                Files.deleteIfExists(copy);
                return;
            }
            Files.move(copy, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            return;
        }
    }

    /// Copies the end of a file and empties it. Output that arrives between the last size check and the truncation is
    /// lost, so nothing else is done there.
    private static void drain(FileChannel from, Path to) throws IOException {
        try (var copy = FileChannel.open(to, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS)) {
            long size = from.size();
            long done = 0;
            for (int i = 0; i < ROUNDS && done < size; i++) {
                // Checked in every round: the process may have written any amount since the last one.
                if (copy.position() + size - done > 2 * LIMIT) {
                    done = size - LIMIT;
                    copy.truncate(0);
                    copy.write(ByteBuffer.wrap(("... " + done + " bytes before this are not kept\n").getBytes()));
                }
                for (long more = 1; more > 0; done += more) {
                    more = from.transferTo(done, size - done, copy);
                }
                size = from.size();
            }
            from.truncate(0);
        }
    }
}
