package io.fci.guard.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// One section of a unit, from its file and its drop-ins.
///
/// @param assignments all values of each key, in order
record UnitSection(Map<String, List<String>> assignments) {
    private static final int MAX_FILE_BYTES = 256 << 10;

    static UnitSection read(List<Path> files, String name) throws IOException {
        var assignments = new TreeMap<String, List<String>>();
        for (var file : files) {
            boolean inside = false;
            for (var line : lines(file)) {
                int equals = line.indexOf('=');
                if (line.startsWith("[")) {
                    inside = line.equals("[" + name + "]");
                } else if (inside && equals > 0) {
                    assignments.computeIfAbsent(line.substring(0, equals).strip(), _ -> new ArrayList<>())
                            .add(line.substring(equals + 1).strip());
                }
            }
        }
        return new UnitSection(assignments);
    }

    private static List<String> lines(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return List.of();
        }
        try (var in = Files.newInputStream(file)) {
            var lines = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8).lines().map(String::strip)
                    .filter(line -> !line.startsWith("#") && !line.startsWith(";")).toList();
            return String.join("\n", lines).replace("\\\n", " ").lines().toList();
        } catch (NoSuchFileException removed) {
            return List.of();
        }
    }

    /// An empty assignment discards the earlier ones.
    List<String> values(String key) {
        var all = assignments.getOrDefault(key, List.of());
        return all.subList(all.lastIndexOf("") + 1, all.size());
    }

    /// Empty if it is not set.
    String last(String key) {
        return values(key).isEmpty() ? "" : values(key).getLast();
    }

    /// For dependencies, which no later assignment discards.
    List<String> words(String key) {
        return assignments.getOrDefault(key, List.of()).stream().flatMap(value -> Stream.of(value.split("\\s+")))
                .filter(word -> !word.isEmpty()).toList();
    }
}
