package io.fci.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Breaks text at spaces only, so that names and addresses can be copied.
final class LineWrap {
    private LineWrap() {}

    /// The first line begins with `start`, and the others are indented as far.
    static List<String> after(String start, String text, int maxWidth) {
        var lines = new ArrayList<String>();
        var line = new StringBuilder(start);
        for (var word : text.split(" ", -1)) {
            if (line.length() > start.length() && line.length() + word.length() > maxWidth) {
                lines.add(line.toString().stripTrailing());
                line = new StringBuilder(" ".repeat(start.length()));
            }
            line.append(word).append(' ');
        }
        lines.add(line.toString().stripTrailing());
        return lines;
    }

    /// Wraps each line of the text behind its first `indent` characters, which may end within a word.
    static String hanging(String text, int indent, int maxWidth) {
        return text.lines().flatMap(line -> line.length() <= Math.max(maxWidth, indent)
                ? Stream.of(line)
                : after(line.substring(0, indent), line.substring(indent), maxWidth).stream())
                .collect(Collectors.joining("\n"));
    }
}
