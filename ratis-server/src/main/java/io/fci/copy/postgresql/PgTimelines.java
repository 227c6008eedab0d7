package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The history files of a copy. Its timeline is the group's term, so that no two promotions take the same number; empty
/// files make the server skip the numbers in between.
record PgTimelines(Path wal) {
    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

    private static final int CHUNK_BYTES = 64 << 10;

    private static String hex(long number) {
        return HexFormat.of().withUpperCase().toHexDigits((int) number);
    }

    static String fileName(long timeline) {
        return hex(timeline) + ".history";
    }

    /// "0/3000060" as a number.
    static long offset(String lsn) {
        int slash = lsn.indexOf('/');
        return Long.parseLong(lsn.substring(0, slash), 16) << 32 | Long.parseLong(lsn.substring(slash + 1), 16);
    }

    /// Where each ancestor of a timeline ends, oldest first.
    static List<CopyPosition> ancestors(String history) {
        return history.lines().map(line -> line.strip().split("\\s+"))
                .filter(words -> words.length > 1 && !words[0].startsWith("#"))
                .map(words -> new CopyPosition(Long.parseLong(words[0]), offset(words[1]))).toList();
    }

    /// Where the timeline begins; empty if this copy does not have it.
    Optional<CopyPosition> fork(long timeline) throws IOException {
        return ancestors(DurableFile.read(file(timeline))).reversed().stream().findFirst();
    }

    private Path file(long timeline) {
        return wal.resolve(fileName(timeline));
    }

    private NavigableSet<Long> numbers(Pattern kind) throws IOException {
        var numbers = new TreeSet<Long>(List.of(1L));
        for (var file : PgData.list(wal)) {
            var name = file.getFileName().toString();
            if (kind.matcher(name).matches()) {
                numbers.add(Long.parseLong(name.substring(0, 8), 16));
            }
        }
        return numbers;
    }

    /// The highest timeline that the copy has heard of.
    long newest() throws IOException {
        return numbers(HISTORY).last();
    }

    /// The server takes the first number that has no file.
    void skipTo(long timeline) throws IOException {
        var present = numbers(HISTORY);
        for (long number = 2; number < timeline; number++) {
            if (!present.contains(number)) {
                Files.write(file(number), new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        }
    }

    /// A server recovers towards its newest history file. That must not be an empty one from a promotion that failed,
    /// or one of a timeline that it has only heard of.
    void prepareStart() throws IOException {
        var histories = numbers(HISTORY);
        long used = numbers(SEGMENT).reversed().stream().filter(histories::contains).findFirst().orElseThrow();
        var real = new TreeSet<>(
                histories.stream().filter(number -> number == 1 || file(number).toFile().length() > 0).toList());
        long target = Objects.requireNonNullElse(real.ceiling(used), real.last());
        for (long number : histories.tailSet(target, false).reversed()) {
            Files.delete(file(number));
        }
        skipTo(target);
        completeForkSegment(true);
    }

    /// A standby that changes its timeline streams the segment of the fork again, from its beginning and into a new
    /// file. The server prefers that file to the old one, so if the stream breaks off, it loses WAL that it has
    /// acknowledged.
    ///
    /// @param crashed the file may have holes, and not only end early
    void completeForkSegment(boolean crashed) throws IOException {
        long child = newest();
        var fork = fork(child);
        long size = PgData.list(wal).stream().filter(file -> SEGMENT.matcher(file.getFileName().toString()).matches())
                .mapToLong(file -> file.toFile().length()).max().orElse(0);
        if (fork.isEmpty() || size == 0) {
            return;
        }
        long offset = fork.get().offset();
        var name = hex(offset >>> 32) + hex((offset & 0xFFFFFFFFL) / size);
        try (var old = FileChannel.open(wal.resolve(hex(fork.get().term()) + name));
                var next = FileChannel.open(wal.resolve(hex(child) + name), StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            long end = offset % size;
            if (isPartOf(next, old, crashed ? 0 : Math.max(0, end - CHUNK_BYTES), end)) {
                for (long done = 0; done < end;) {
                    done += old.transferTo(done, end - done, next.position(done));
                }
                next.force(true);
            }
        } catch (NoSuchFileException e) {
            // The standby has not begun that segment, or is long past it.
        }
    }

    /// Whether the files differ in the range, but only where the first has zeros.
    private static boolean isPartOf(FileChannel part, FileChannel whole, long from, long end) throws IOException {
        boolean differs = false;
        for (long at = from; at < end && whole.size() >= end; at += CHUNK_BYTES) {
            var ours = read(part, at, end);
            var theirs = read(whole, at, end);
            for (int i = Arrays.mismatch(ours, theirs); i >= 0 && i < ours.length; i++) {
                if (ours[i] != 0 && ours[i] != theirs[i]) {
                    return false;
                }
                differs = true;
            }
        }
        return differs;
    }

    private static byte[] read(FileChannel file, long at, long end) throws IOException {
        var buffer = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end - at));
        for (int count = 0; count >= 0 && buffer.hasRemaining();) {
            count = file.read(buffer, at + buffer.position());
        }
        return buffer.array();
    }
}
