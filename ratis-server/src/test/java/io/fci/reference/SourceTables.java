package io.fci.reference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Markdown tables from descriptions in Java sources. A description may end with fields such as `Default: 53.`, which
/// become columns.
final class SourceTables {
    private static final List<String> MODULES = List.of("fci-core", "fci-copy", "ratis-server");
    private static final Pattern CONSTANT = Pattern
            .compile("((?: +///.*\n)+) +([A-Z_0-9]+)(?:\\((?:\"(.*)\"|Severity\\.(\\w+))\\))?[,;]?\n");
    private static final Pattern METRIC = Pattern
            .compile("\"((?:fci|jvm|process)_\\w+)\",\\s*(\"[^\"]*\"(?:\\s*\\+ \"[^\"]*\")*)");

    private record Row(String name, String description) {}

    private SourceTables() {}

    /// The commented constants of an enum.
    ///
    /// @param section the text of the `//` comment above them; empty for all
    static String constants(String type, String section, String heading, List<String> fields) {
        String source = read(source(type));
        if (!section.isEmpty()) {
            source = source.split(Pattern.quote("    // " + section + "\n"), 2)[1].split("    // ", 2)[0];
        }
        return table(heading, fields, CONSTANT.matcher(source).results().map(constant -> new Row(
                constant.group(constant.group(3) == null ? 2 : 3),
                constant.group(1).replaceAll("\\s*/// ", " ").strip() + (constant.group(4) == null
                        ? ""
                        : " Severity: " + constant.group(4).toLowerCase(Locale.ROOT) + ".")))
                .toList());
    }

    /// The metrics that these classes write, with their help texts.
    static String metrics(List<String> types) {
        return table("Metric", List.of("Labels"), types.stream()
                .flatMap(type -> METRIC.matcher(read(source(type))).results())
                .map(metric -> new Row(metric.group(1), metric.group(2).replaceAll("\"\\s*\\+ \"|\"", "")))
                .toList());
    }

    private static String table(String heading, List<String> fields, List<Row> rows) {
        var used = fields.stream()
                .filter(field -> rows.stream().anyMatch(row -> row.description().contains(" " + field + ": ")))
                .toList();
        var table = new StringBuilder(line(heading, used, "Description"))
                .append("|").append(String.join("", Collections.nCopies(used.size() + 2, "---|"))).append("\n");
        for (var row : rows) {
            String description = row.description();
            Map<String, String> values = new HashMap<>();
            for (var field : used.reversed()) {
                var parts = description.split(" " + field + ": ", 2);
                description = parts[0];
                values.put(field, parts.length == 2 ? parts[1].replaceFirst("\\.$", "") : "-");
            }
            table.append(line("`" + row.name() + "`", used.stream().map(values::get).toList(), description));
        }
        return table.toString();
    }

    private static String line(String first, List<String> middle, String last) {
        var cells = new ArrayList<>(middle);
        cells.addFirst(first);
        cells.add(last);
        return cells.stream().collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /// Class names are unique in these modules.
    static Path source(String type) {
        return MODULES.stream().flatMap(module -> sources(module).stream())
                .filter(file -> file.endsWith(type + ".java")).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no class " + type));
    }

    static String className(String type) {
        return source(type).toString().replaceFirst(".*/src/main/java/(.*)\\.java$", "$1").replace('/', '.');
    }

    private static List<Path> sources(String module) {
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
            return files.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
