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
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The history files of a copy. Its timeline is the group's term, so that no two promotions take the same number; empty
/// files make the server skip the numbers in between.
record PgTimelines(Path wal) {
    private static final Pattern HISTORY = Pattern.compile("[0-9A-F]{8}\\.history");
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

    static String fileName(long timeline) {
        return HexFormat.of().withUpperCase().toHexDigits((int) timeline) + ".history";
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
    }
}
