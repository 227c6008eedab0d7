package io.fci.resource.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;

/// What one resource printed on this node: the file that the guard appends to, and the part that it rotated last.
final class OutputFile {
    /// How a guard before 0.4.0 begins a part of which the beginning is not kept.
    private static final byte[] BEGINS_LATER = "... ".getBytes();

    private final Path file;
    private final Path before;

    /// @param directory of the outputs of all groups
    OutputFile(Path directory, String group, String resource) {
        this.file = directory.resolve(group).resolve(resource + ".log");
        this.before = directory.resolve(group).resolve(resource + ".log.1");
    }

    /// Some lines, and where the next ones are.
    ///
    /// @param more there are some already
    record Part(List<String> lines, Place next, boolean more) {}

    /// Where what is printed next will be.
    Place end() throws IOException {
        return new Place(size(file), cut());
    }

    /// When it printed last, by the clock of the disk; 0: never.
    long written() throws IOException {
        return Math.max(modified(file), cut());
    }

    /// The last lines, of no more than `most` bytes.
    ///
    /// @param settled a line that has no end yet is told, too
    Part last(int lines, int most, boolean settled) throws IOException {
        var end = end();
        var bytes = last(Place.FIRST, end, most);
        boolean full = bytes.length == most;
        int used = settled ? bytes.length : whole(bytes);
        if (used == 0 && full) {
            used = most;
        }
        var all = Text.lines(Arrays.copyOf(bytes, used));
        // The first one may have begun before; the end of the only one is better than nothing.
        int first = Math.max(full && all.size() > 1 ? 1 : 0, all.size() - lines);
        return new Part(all.subList(Math.min(first, all.size()), all.size()),
                new Place(Math.max(0, end.offset() - (bytes.length - used)), end.cut()), false);
    }

    /// The last bytes since then, no more than `most`.
    byte[] last(Place since, int most) throws IOException {
        return last(since, end(), most);
    }

    private byte[] last(Place since, Place end, int most) throws IOException {
        boolean emptied = since.cut() != end.cut() || end.offset() < since.offset();
        long from = Math.max(emptied ? 0 : since.offset(), end.offset() - most);
        var newest = read(file, from, (int) (end.offset() - from));
        // The part before is put in its place a moment after the file was emptied.
        if (since.cut() == end.cut() || newest.length == most) {
            return newest;
        }
        int room = most - newest.length;
        var older = read(before, Math.max(since.offset(), size(before) - room), room);
        var both = Arrays.copyOf(older, older.length + newest.length);
        System.arraycopy(newest, 0, both, older.length, newest.length);
        return both;
    }

    /// What follows, of no more than `most` bytes.
    ///
    /// @param settled a line that has no end yet is told, too
    Part next(Place from, int most, boolean settled) throws IOException {
        var end = end();
        if (from.cut() != end.cut()) {
            long start = beginsLater() ? 0 : from.offset();
            var rest = read(before, start, most);
            if (rest.length == most) {
                int used = whole(rest);
                return new Part(Text.lines(Arrays.copyOf(rest, used)), new Place(start + used, from.cut()), true);
            }
            if (rest.length > 0) {
                return new Part(Text.lines(rest), new Place(0, end.cut()), end.offset() > 0);
            }
        }
        long start = from.cut() == end.cut() && from.offset() <= end.offset() ? from.offset() : 0;
        var bytes = read(file, start, most);
        boolean full = bytes.length == most;
        int used = settled && !full ? bytes.length : whole(bytes);
        if (used == 0 && full) {
            used = most;
        }
        return new Part(Text.lines(Arrays.copyOf(bytes, used)), new Place(start + used, end.cut()), full);
    }

    /// How many bytes there are up to the last end of a line.
    private static int whole(byte[] bytes) {
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] != '\n') {
            length--;
        }
        return length;
    }

    private boolean beginsLater() throws IOException {
        return Arrays.equals(read(before, 0, BEGINS_LATER.length), BEGINS_LATER);
    }

    private long cut() throws IOException {
        return modified(before);
    }

    private static long modified(Path path) throws IOException {
        try {
            return Files.getLastModifiedTime(path, LinkOption.NOFOLLOW_LINKS).toMillis();
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static long size(Path path) throws IOException {
        try {
            return Files.size(path);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static byte[] read(Path path, long from, int most) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            var buffer = ByteBuffer.allocate((int) Math.clamp(channel.size() - from, 0, most));
            for (int n = 0; n >= 0 && buffer.hasRemaining();) {
                n = channel.read(buffer, from + buffer.position());
            }
            return Arrays.copyOf(buffer.array(), buffer.position());
        } catch (NoSuchFileException e) {
            return new byte[0];
        }
    }
}
