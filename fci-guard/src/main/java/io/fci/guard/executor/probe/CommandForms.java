package io.fci.guard.executor.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// How a command can appear in `/proc` after a shell or `env` has replaced itself with another program.
final class CommandForms {
    private static final Pattern SHELL = Pattern.compile(".*/(?:ba|da|k|z)?sh");
    /// One command with an absolute path and without quotes, expansions or redirections, so that its words are its arguments.
    private static final Pattern SIMPLE = Pattern.compile("(?:exec ++)?(/[\\p{L}\\p{N} /._:,=+@%-]++)");
    private static final Pattern ENV_LINE = Pattern.compile("#![ \\t]*\\S*/env[ \\t]+(?:-S)?(.+)");
    /// The kernel reads no more of a script's first line.
    private static final int MAX_LINE_BYTES = 256;

    private CommandForms() {}

    static List<List<String>> of(List<String> argv) {
        if (argv.size() == 3 && SHELL.matcher(argv.getFirst()).matches() && argv.get(1).matches("-[a-z]*c")) {
            var simple = SIMPLE.matcher(argv.getLast().strip());
            if (simple.matches()) {
                return List.of(argv, words(simple.group(1)));
            }
        }
        return List.of(argv);
    }

    /// The files that the process may be named after. Options of `env` are included, because a surplus name only costs a lookup.
    static List<String> executables(String program) throws IOException {
        var names = new ArrayList<>(List.of(program));
        var file = Path.of(program);
        if (file.isAbsolute() && Files.isRegularFile(file) && Files.isReadable(file)) {
            try (var in = Files.newInputStream(file)) {
                var line = ENV_LINE.matcher(new String(in.readNBytes(MAX_LINE_BYTES), StandardCharsets.UTF_8));
                if (line.lookingAt()) {
                    names.addAll(words(line.group(1)));
                }
            }
        }
        return names;
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+", -1));
    }
}
