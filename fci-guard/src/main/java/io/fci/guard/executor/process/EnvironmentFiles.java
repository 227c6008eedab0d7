package io.fci.guard.executor.process;

import io.fci.guard.host.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Files of this node with variables for a process, read as `EnvironmentFile=` of systemd.exec(5) is: a line is NAME=VALUE, an empty one, or
/// a comment. A value in quotes may have several lines; outside of quotes, blanks around a value do not belong to it, and a backslash at
/// the end of a line goes on in the next one.
public final class EnvironmentFiles {
    private static final long MOST_BYTES = 1 << 20;

    private EnvironmentFiles() {}

    /// What is said last counts.
    ///
    /// @param files absolute paths or wildcard patterns, with a `-` in front of one that may be missing
    public static Map<String, String> read(List<String> files) throws RefusedException {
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
                all.putAll(parse(text));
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
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw refused(file, "cannot read environment file " + file + ": " + e);
        }
    }

    private static RefusedException refused(Path file, String words) {
        return RefusedException.lacking(words, "environment_file", file.toString());
    }

    static Map<String, String> parse(String text) {
        var variables = new TreeMap<String, String>();
        var reader = new Reader(text);
        while (!reader.isDone()) {
            reader.line(variables);
        }
        return variables;
    }

    private static final class Reader {
        private final String text;
        private int at;

        Reader(String text) {
            this.text = text;
        }

        boolean isDone() {
            return at >= text.length();
        }

        void line(Map<String, String> into) {
            int end = text.indexOf('\n', at) < 0 ? text.length() : text.indexOf('\n', at);
            int assigned = text.indexOf('=', at);
            var first = text.substring(at, end).stripLeading();
            if (first.startsWith("#") || first.startsWith(";") || assigned < 0 || assigned > end) {
                at = end + 1;
                return;
            }
            var name = text.substring(at, assigned).strip();
            at = assigned + 1;
            var value = value();
            // What no program could ask for is left out.
            if (name.matches("[A-Za-z_][A-Za-z0-9_]*") && value.indexOf('\0') < 0) {
                into.put(name, value);
            }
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
