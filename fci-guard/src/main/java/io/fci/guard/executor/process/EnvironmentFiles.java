package io.fci.guard.executor.process;

import io.fci.guard.host.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Files of this node with variables for a process, read as `EnvironmentFile=` of systemd.exec(5) is: a line is NAME=VALUE, an empty one, or
/// a comment. A value in quotes may have several lines; outside of quotes, blanks around a value do not belong to it, and a backslash at
/// the end of a line goes on in the next one.
///
/// It also reads what editors and shell scripts add: a byte-order mark, UTF-16, other line ends, and `export`.
public final class EnvironmentFiles {
    private static final long MOST_BYTES = 1 << 20;

    private EnvironmentFiles() {}

    /// What is said last counts.
    ///
    /// @param files absolute paths or wildcard patterns, with a `-` in front of one that may be missing
    public static Map<String, String> read(List<String> files) throws RefusedException {
        return read(files, _ -> {});
    }

    /// @param warnings receives a sentence for each line that is dropped or damaged; it never quotes the line
    static Map<String, String> read(List<String> files, Consumer<String> warnings) throws RefusedException {
        var all = new TreeMap<String, String>();
        for (var file : files) {
            boolean optional = file.startsWith("-");
            var path = Path.of(optional ? file.substring(1) : file);
            var matches = matches(path);
            if (matches.isEmpty() && !optional) {
                throw refused(path, "has no environment file " + path);
            }
            long size = 0;
            for (var match : matches) {
                var text = text(match);
                size += text.length();
                if (size > MOST_BYTES) {
                    throw refused(path, "has environment files " + path + " of more than 1 MiB in total");
                }
                all.putAll(parse(text, warning -> warnings.accept(match + ":" + warning)));
            }
        }
        return all;
    }

    private static List<Path> matches(Path pattern) throws RefusedException {
        try {
            // A wildcard may also match subdirectories and dangling links.
            return Wildcards.expand(pattern).stream().filter(path -> path.equals(pattern) || Files.isRegularFile(path))
                    .toList();
        } catch (IOException e) {
            throw refused(pattern, "cannot list environment files " + pattern + ": " + e.getMessage());
        }
    }

    private static String text(Path file) throws RefusedException {
        try {
            // Nothing else ends by itself.
            if (!Files.isRegularFile(file) || Files.size(file) > MOST_BYTES) {
                throw refused(file, "has an environment file " + file + " that is not a regular file of at most 1 MiB");
            }
            var bytes = Files.readAllBytes(file);
            boolean wide = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
            var text = new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                    .replaceFirst("^\uFEFF", "");
            // In a file that has line feeds, a lone carriage return may be part of a value.
            return text.contains("\n") ? text.replace("\r\n", "\n") : text.replace('\r', '\n');
        } catch (IOException e) {
            throw refused(file, "cannot read environment file " + file + ": " + e);
        }
    }

    private static RefusedException refused(Path file, String words) {
        return RefusedException.lacking(words, "environment_file", file.toString());
    }

    static Map<String, String> parse(String text, Consumer<String> warnings) {
        var variables = new TreeMap<String, String>();
        var reader = new Reader(text, warnings);
        while (!reader.isDone()) {
            reader.line(variables);
        }
        return variables;
    }

    private static final class Reader {
        private final String text;
        private final Consumer<String> warnings;
        private int at;
        private int number = 1;
        private int counted;

        Reader(String text, Consumer<String> warnings) {
            this.text = text;
            this.warnings = warnings;
        }

        boolean isDone() {
            return at >= text.length();
        }

        void line(Map<String, String> into) {
            int end = text.indexOf('\n', at) < 0 ? text.length() : text.indexOf('\n', at);
            for (; counted < at; counted++) {
                number += text.charAt(counted) == '\n' ? 1 : 0;
            }
            int assigned = text.indexOf('=', at, end);
            var first = text.substring(at, end).strip();
            boolean blank = first.isEmpty() || first.startsWith("#") || first.startsWith(";");
            if (blank || assigned < 0) {
                if (!blank) {
                    warn("ignored, because it is not NAME=VALUE");
                }
                at = end + 1;
                return;
            }
            var name = text.substring(at, assigned).strip().replaceFirst("^export\\s+", "");
            at = assigned + 1;
            var value = value();
            if (!name.matches("[A-Za-z_][A-Za-z0-9_]*")) {
                warn("ignored, because the name of the variable is invalid");
            } else if (value.indexOf('\0') >= 0) {
                warn("ignored, because the value contains a NUL character");
            } else {
                into.put(name, value);
                if (value.indexOf('\uFFFD') >= 0) {
                    warn("the value of " + name + " is damaged, because it is not UTF-8; save the file as UTF-8");
                }
                if (at > text.length()) {
                    warn("the value of " + name + " takes the rest of the file, because a quote is not closed");
                }
            }
        }

        private void warn(String problem) {
            warnings.accept(number + ": " + problem);
        }

        /// Up to the end of its last line.
        private String value() {
            var value = new StringBuilder();
            while (!isDone()) {
                char c = text.charAt(at);
                if (c == '\n') {
                    at++;
                    return value.toString();
                }
                if (isBlank(c)) {
                    at++;
                } else if (c == '\'') {
                    single(value);
                } else if (c == '"') {
                    doubled(value);
                } else {
                    plain(value);
                }
            }
            return value.toString();
        }

        private static boolean isBlank(char c) {
            return c == ' ' || c == '\t' || c == '\r';
        }

        private void single(StringBuilder value) {
            int end = text.indexOf('\'', at + 1);
            int last = end < 0 ? text.length() : end;
            value.append(text, at + 1, last);
            at = last + 1;
        }

        private void doubled(StringBuilder value) {
            for (at++; !isDone() && text.charAt(at) != '"'; at++) {
                char c = text.charAt(at);
                if (c != '\\' || at + 1 == text.length()) {
                    value.append(c);
                    continue;
                }
                char next = text.charAt(++at);
                if (next != '\n') {
                    value.append("\"\\`$".indexOf(next) >= 0 ? "" : "\\").append(next);
                }
            }
            at++;
        }

        /// To the end of the line, with quotes as they are.
        private void plain(StringBuilder value) {
            int kept = value.length();
            for (; !isDone() && text.charAt(at) != '\n'; at++) {
                char c = text.charAt(at);
                if (c == '\\' && at + 1 < text.length()) {
                    char next = text.charAt(++at);
                    if (next != '\n') {
                        value.append(next);
                        kept = value.length();
                    }
                } else if (c != '\\') {
                    value.append(c);
                    kept = isBlank(c) ? kept : value.length();
                }
            }
            value.setLength(kept);
        }
    }
}
