package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The history files of a copy. Its timeline is the group's term, so that no two promotions take the same number; empty
/// files make the server skip the numbers in between.
record PgTimelines(Path wal) {
    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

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
        return ancestorsOf(timeline).reversed().stream().findFirst();
    }

    List<CopyPosition> ancestorsOf(long timeline) throws IOException {
        return ancestors(DurableFile.read(file(timeline)));
    }

    /// Where this copy's history leaves that of a primary. The offset is the largest one if it never does.
    ///
    /// @param forks of the primary's timeline
    CopyPosition divergence(List<CopyPosition> forks, long timeline) throws IOException {
        long newest = target();
        var ours = Stream.concat(ancestorsOf(newest).stream(), Stream.of(new CopyPosition(newest, Long.MAX_VALUE)))
                .toList();
        var theirs = Stream.concat(forks.stream(), Stream.of(new CopyPosition(timeline, Long.MAX_VALUE))).toList();
        var common = new CopyPosition(ours.getFirst().term(), 0);
        for (int i = 0; i < Math.min(ours.size(), theirs.size()) && ours.get(i).term() == theirs.get(i).term(); i++) {
            common = new CopyPosition(ours.get(i).term(), Math.min(ours.get(i).offset(), theirs.get(i).offset()));
            if (!ours.get(i).equals(theirs.get(i))) {
                break;
            }
        }
        return common;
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
    long target() throws IOException {
        var histories = numbers(HISTORY);
        long used = numbers(SEGMENT).reversed().stream().filter(histories::contains).findFirst().orElseThrow();
        var real = new TreeSet<>(
                histories.stream().filter(number -> number == 1 || file(number).toFile().length() > 0).toList());
        return Objects.requireNonNullElse(real.ceiling(used), real.last());
    }

    void prepareStart() throws IOException {
        long target = target();
        for (long number : numbers(HISTORY).tailSet(target, false).reversed()) {
            Files.delete(file(number));
        }
        skipTo(target);
        correctHistory(target);
        completeForkSegments(true);
    }

    /// A promotion names its recovery target as the parent, even if the replay ended before that timeline began. The
    /// history then gives an older timeline too late an end, and copies that have diverged would follow it. A parent
    /// that ends where it begins goes too: WAL senders would look for its segment, which this copy may not have.
    ///
    /// @param timeline no other server may have fetched its history yet, unless that was corrected before
    void correctHistory(long timeline) throws IOException {
        var ends = ancestors(DurableFile.read(file(timeline)));
        int last = ends.size() - 1;
        while (last > 0 && ends.get(last - 1).offset() >= ends.getLast().offset()) {
            last--;
        }
        if (last < ends.size() - 1) {
            var parent = Long.toString(ends.get(last).term());
            long offset = ends.getLast().offset();
            DurableFile.write(file(timeline), DurableFile.read(file(timeline)).lines()
                    .takeWhile(line -> !line.strip().split("\\s", 2)[0].equals(parent))
                    .map(line -> line + "\n").collect(Collectors.joining())
                    + "%s\t%X/%X\tno recovery target specified\n".formatted(parent, offset >>> 32, (int) offset));
        }
    }

    /// Makes the next start forget the later timelines. The server must be stopped, and its replay must have ended on
    /// this timeline, so that their files hold no record of their own.
    void abandonAfter(long timeline) throws IOException {
        for (var segment : segments()) {
            if (Long.parseLong(segment.getFileName().toString().substring(0, 8), 16) > timeline) {
                DurableFile.delete(segment);
            }
        }
    }

    private List<Path> segments() throws IOException {
        return PgData.list(wal).stream().filter(file -> SEGMENT.matcher(file.getFileName().toString()).matches())
                .toList();
    }

    /// See [PgForkSegment].
    ///
    /// @param crashed the files may have holes, and not only end early
    void completeForkSegments(boolean crashed) throws IOException {
        long newest = newest();
        var ends = ancestors(DurableFile.read(file(newest)));
        var present = Set.copyOf(segments());
        long size = present.stream().mapToLong(file -> file.toFile().length()).max().orElse(0);
        for (int i = 0; i < ends.size() && size > 0; i++) {
            long offset = ends.get(i).offset();
            var name = hex(offset >>> 32) + hex((offset & 0xFFFFFFFFL) / size);
            var next = wal.resolve(hex(i + 1 < ends.size() ? ends.get(i + 1).term() : newest) + name);
            // A timeline that ends where it begins may have no file.
            var old = ends.subList(0, i + 1).reversed().stream().takeWhile(end -> end.offset() == offset)
                    .map(end -> wal.resolve(hex(end.term()) + name)).filter(present::contains).findFirst();
            if (old.isPresent() && present.contains(next)) {
                new PgForkSegment(old.get(), next, offset % size).complete(crashed);
            }
        }
    }
}
