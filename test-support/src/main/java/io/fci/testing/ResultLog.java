package io.fci.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.platform.engine.UniqueId;

/// The results of one source tree, in a file that only grows. A line has the class, its engine, its state, the numbers
/// of passed, failed and skipped tests, and the duration. The last line of a class counts. `scripts/lib/totals.py`
/// reads the same file.
record ResultLog(Path directory) {
    /// The unit at the end tells a whole line from one that a crash or a full disk has cut.
    private static final Pattern LINE = Pattern.compile("(\\S+ \\S+) ([A-Z]+) \\d+ \\d+ \\d+ \\d+s");

    enum State {
        PENDING, PASSED, FAILED, SKIPPED
    }

    record Counts(int passed, int failed, int skipped) {
        static final Counts NONE = new Counts(0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(passed + other.passed, failed + other.failed, skipped + other.skipped);
        }

        State state() {
            return failed > 0 ? State.FAILED : skipped > 0 ? State.SKIPPED : State.PASSED;
        }
    }

    static Optional<ResultLog> fromProperty(String name) {
        return Optional.ofNullable(System.getProperty(name)).map(Path::of).map(ResultLog::new);
    }

    /// The top-level class of a test, with its engine: Jupiter and jqwik run their parts of a class at different times.
    static Optional<String> classKey(UniqueId test) {
        var segments = test.getSegments();
        return segments.size() < 2
                ? Optional.empty()
                : Optional.of(segments.get(1).getValue() + " " + segments.get(0).getValue());
    }

    void add(String classKey, State state, Counts counts, Duration took) {
        // The line break comes first, so that a cut line does not spoil the next.
        append("results", "\n" + classKey + " " + state + " " + counts.passed() + " " + counts.failed() + " "
                + counts.skipped() + " " + took.toSeconds() + "s");
    }

    void addFailure(String description) {
        append("failures", description + "\n");
    }

    /// Includes failed classes: repeating them unasked would hide a fault that shows only sometimes.
    Set<String> finishedClasses() {
        var file = directory.resolve("results");
        var finished = new HashSet<String>();
        if (!Files.exists(file)) {
            return finished;
        }
        try {
            for (var text : Files.readAllLines(file)) {
                var line = LINE.matcher(text);
                if (line.matches()) {
                    switch (State.valueOf(line.group(2))) {
                        case PASSED, FAILED -> finished.add(line.group(1));
                        case PENDING, SKIPPED -> finished.remove(line.group(1));
                    }
                }
            }
            return finished;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    private void append(String name, String text) {
        try {
            Files.write(directory.resolve(name), text.getBytes(UTF_8), CREATE, APPEND, SYNC);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record a result in " + directory, e);
        }
    }
}
