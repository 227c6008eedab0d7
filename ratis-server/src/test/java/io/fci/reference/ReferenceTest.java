package io.fci.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fails while a generated part of the manual is stale. `-Dreference.update=true` rewrites it.
class ReferenceTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Pattern SECTION = Pattern.compile("(<!-- generated: (\\w+)([^>]*) -->\n).*?(<!-- end)",
            Pattern.DOTALL);

    @ParameterizedTest
    @ValueSource(strings = {"configuration.md", "events.md", "health.md", "metrics.md"})
    void theTablesAreCurrent(String page) throws IOException {
        var sections = SECTION.matcher(Files.readString(DOCS.resolve(page)));
        assertThat(sections.find()).isTrue();
        requireCurrent(page, sections.replaceAll(section -> Matcher.quoteReplacement(
                section.group(1) + "\n" + table(section.group(2), section.group(3).strip()) + "\n"
                        + section.group(4))));
    }

    @Test
    void theLimitsAreCurrent() throws IOException {
        var template = Path.of("src/test/resources/reference/limits.md");
        requireCurrent("limits.md", "<!-- Generated from ratis-server/" + template + ". -->\n\n"
                + LimitValues.fill(Files.readString(template)));
    }

    private static String table(String source, String selection) {
        return switch (source) {
            case "metrics" -> SourceTables.metrics(List.of(selection.split(" ", -1)));
            case "NodeKey" -> SourceTables.constants(source, selection, "Key", List.of("Default"));
            default -> SourceTables.constants(source, selection, "Code", List.of("Severity", "WSFC"));
        };
    }

    private static void requireCurrent(String page, String expected) throws IOException {
        if (Boolean.getBoolean("reference.update")) {
            Files.writeString(DOCS.resolve(page), expected);
        }
        assertThat(DOCS.resolve(page)).as("run: ./scripts/dev docs --update").hasContent(expected);
    }
}
