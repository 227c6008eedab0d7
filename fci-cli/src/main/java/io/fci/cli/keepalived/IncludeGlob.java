package io.fci.cli.keepalived;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/// The files that an include pattern matches, in the order of glob(3).
final class IncludeGlob {
    private static final Pattern ALTERNATIVES = Pattern.compile("\\{([^{}]*)}");
    private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");
    /// The JDK matches a glob by backtracking, which is exponential in the number of stars.
    private static final int MAX_STARS = 4;

    private final ConfigLine line;
    private final ExpansionBudget budget;
    private final Set<Path> files = new LinkedHashSet<>();
    private boolean incomplete;

    IncludeGlob(ConfigLine line, Path directory, String pattern, ExpansionBudget budget) {
        this.line = line;
        this.budget = budget;
        try {
            expand(directory, pattern);
        } catch (PatternSyntaxException | InvalidPathException e) {
            throw line.malformed("the include pattern is not valid");
        } catch (IOException | DirectoryIteratorException e) {
            throw line.malformed("cannot list an included directory: " + e.getMessage());
        }
    }

    Set<Path> files() {
        return files;
    }

    /// A file or directory that the pattern names literally does not exist.
    boolean incomplete() {
        return incomplete;
    }

    static boolean hasWildcard(String pattern) {
        return WILDCARD.matcher(pattern).find();
    }

    private void expand(Path directory, String pattern) throws IOException {
        budget.spend(line, pattern.length());
        var braces = ALTERNATIVES.matcher(pattern);
        if (braces.find()) {
            for (var choice : braces.group(1).split(",", -1)) {
                expand(directory, pattern.substring(0, braces.start()) + choice + pattern.substring(braces.end()));
            }
            return;
        }
        var paths = List.of(pattern.startsWith("/") ? Path.of("/") : directory);
        boolean literal = true;
        for (var segment : pattern.split("/")) {
            var next = new ArrayList<Path>();
            for (var path : paths) {
                next.addAll(children(path, segment));
            }
            literal &= !hasWildcard(segment);
            incomplete |= literal && next.isEmpty();
            paths = next;
        }
        paths.stream().filter(path -> !Files.isDirectory(path)).sorted().forEach(files::add);
    }

    private List<Path> children(Path directory, String segment) throws IOException {
        budget.spend(line, 0);
        if (!hasWildcard(segment)) {
            return Stream.of(directory.resolve(segment)).filter(Files::exists).toList();
        }
        if (segment.chars().filter(c -> c == '*').count() > MAX_STARS) {
            throw line.malformed("a name in the include pattern has more than " + MAX_STARS + " '*'");
        }
        var found = new ArrayList<Path>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, segment.replace("[^", "[!"))) {
                for (var entry : entries) {
                    budget.spend(line, 0);
                    if (segment.startsWith(".") || !entry.getFileName().toString().startsWith(".")) {
                        found.add(entry);
                    }
                }
            }
        }
        return found;
    }
}
