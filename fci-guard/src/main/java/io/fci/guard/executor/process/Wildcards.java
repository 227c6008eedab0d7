package io.fci.guard.executor.process;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;

/// Expands `*`, `?`, `[...]` and `{a,b}` in an absolute path, as systemd does for `EnvironmentFile=`.
final class Wildcards {
    private static final int MAX_MATCHES = 1_024;

    private Wildcards() {}

    /// The matching paths in sorted order. A name that exists as written is taken literally.
    static List<Path> expand(Path pattern) throws IOException {
        if (Files.exists(pattern)) {
            return List.of(pattern);
        }
        var paths = List.of(Path.of("/"));
        for (var name : pattern) {
            var next = new ArrayList<Path>();
            for (var directory : paths) {
                if (Files.exists(directory.resolve(name))) {
                    next.add(directory.resolve(name));
                } else if (name.toString().matches(".*[*?\\[{].*") && Files.isDirectory(directory)) {
                    match(directory, name.toString(), next);
                }
            }
            paths = next;
        }
        return paths.stream().sorted().toList();
    }

    private static void match(Path directory, String glob, List<Path> into) throws IOException {
        try (var entries = Files.newDirectoryStream(directory, glob.replace("[^", "[!"))) {
            for (var entry : entries) {
                if (glob.startsWith(".") || !entry.getFileName().toString().startsWith(".")) {
                    into.add(entry);
                }
                if (into.size() > MAX_MATCHES) {
                    throw new IOException("more than " + MAX_MATCHES + " files match");
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        } catch (PatternSyntaxException e) {
            // As in glob(3), an unclosed bracket is an ordinary character, and no file has that name.
            return;
        }
    }
}
