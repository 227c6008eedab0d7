package io.fci.acceptance.ci;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/// Decides which end-to-end classes a run of limited length starts, and in which order.
final class RotationPlan {
    /// A class that no change requires starts only if it should end by then.
    static final Duration TARGET = Duration.ofMinutes(65);
    static final Duration LAST_START = Duration.ofMinutes(75);
    /// CI ends a run after 90 minutes.
    static final Duration LAST_END = Duration.ofMinutes(80);

    private static final String TABLE = "/end-to-end-classes.txt";

    /// These run first, and however late it is.
    static final List<String> SAFETY_SET = lines("/safety-set.txt");

    /// @param paths a changed file requires the class if its path contains one of them
    record Entry(String name, Duration duration, List<String> paths) {
        boolean covers(String file) {
            return file.endsWith("/" + name + ".java") || paths.stream().anyMatch(path -> matches(path, file));
        }

        /// Subpackages do not match, so that no pattern can claim a new package unnoticed.
        static boolean matches(String path, String file) {
            int start = file.lastIndexOf(path);
            return start >= 0 && !(file.contains("/src/main/java/") && file.indexOf('/', start + path.length()) >= 0);
        }
    }

    private final List<String> changedFiles;
    private final List<Entry> order;

    RotationPlan(List<Entry> entries, List<String> changedFiles, String commit) {
        this.changedFiles = changedFiles;
        this.order = new ArrayList<>(entries);
        Collections.shuffle(order, new Random(commit.hashCode()));
        order.sort(Comparator.comparing((Entry entry) -> !SAFETY_SET.contains(entry.name()))
                .thenComparing(entry -> !isRequired(entry)));
    }

    static List<Entry> table() {
        return lines(TABLE).stream().map(line -> List.of(line.split(" +", 0)))
                .map(words -> new Entry(words.get(0), Duration.ofSeconds(Long.parseLong(words.get(1))),
                        words.subList(2, words.size())))
                .toList();
    }

    private static List<String> lines(String resource) {
        try (var in = RotationPlan.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int position(String name) {
        return order.indexOf(entry(name));
    }

    boolean isRequired(String name) {
        return isRequired(entry(name));
    }

    boolean mayStart(String name, Duration elapsed) {
        if (SAFETY_SET.contains(name)) {
            return true;
        }
        return elapsed.compareTo(LAST_START) <= 0
                && elapsed.plus(entry(name).duration()).compareTo(isRequired(name) ? LAST_END : TARGET) <= 0;
    }

    private boolean isRequired(Entry entry) {
        return changedFiles.stream().anyMatch(entry::covers);
    }

    private Entry entry(String name) {
        return order.stream().filter(entry -> entry.name().equals(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name + " is missing from " + TABLE));
    }
}
