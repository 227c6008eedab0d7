package io.fci.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The pages as tests read them.
public final class Manual {
    public static final Path ROOT = Path.of("..");
    public static final Path DOCS = ROOT.resolve("docs");

    private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
    private static final Pattern COMMENT = Pattern.compile("\\s+#\\s.*");

    private Manual() {}

    public static List<Path> pages() throws IOException {
        try (var files = Files.walk(DOCS)) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), files.filter(f -> f.toString().endsWith(".md")))
                    .toList();
        }
    }

    /// Fails while a generated file is stale. `-Dreference.update=true` rewrites it.
    public static void requireCurrent(Path file, String expected) throws IOException {
        if (Boolean.getBoolean("reference.update")) {
            Files.writeString(file, expected);
        }
        assertThat(file).as("run: ./scripts/dev docs --update").hasContent(expected);
    }

    /// The examples in a language, as they stand on a page.
    public static List<String> examples(String page, String language) throws IOException {
        return Pattern.compile("```" + language + "\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(DOCS.resolve(page))).results().map(example -> example.group(1)).toList();
    }

    /// What a page shows as code, without comments: the lines of its blocks, and what stands within a sentence or a table.
    public static List<Shown> shown(Path page) throws IOException {
        var found = new ArrayList<Shown>();
        boolean fenced = false;
        for (var line : Files.readString(page).replace("\\\n", " ").lines().toList()) {
            if (line.startsWith("```")) {
                fenced = !fenced;
            } else if (fenced || line.startsWith("    ")) {
                found.add(new Shown(page, COMMENT.matcher(line).replaceFirst("").strip(), true));
            } else {
                SPAN.matcher(line).results()
                        .forEach(span -> found.add(new Shown(page, span.group(1).replace("\\|", "|"), false)));
            }
        }
        return found;
    }

    /// @param whole it is typed as it stands; elsewhere a command may be named without what it works on
    public record Shown(Path page, String text, boolean whole) {
        @Override
        public String toString() {
            return page.getFileName() + ": " + text;
        }
    }
}
