package io.fci.cli.output;

import io.fci.v1.Notice;
import java.util.List;

/// The cluster's warnings about a group's definition.
public final class SpecWarnings {
    private SpecWarnings() {}

    public static List<String> of(String group, List<Notice> warnings) {
        return warnings.stream().map(warning -> ShortNames.of(group) + ": " + warning.getMessage()).distinct().toList();
    }

    public static void print(Terminal terminal, String group, List<Notice> warnings) {
        of(group, warnings).forEach(warning -> terminal.note("warning: " + warning));
    }
}
