package io.fci.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.cli.output.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The manual names everything that can be typed, and its pages find each other.
class ManualTest {
    private static final Pattern LINK = Pattern.compile("\\[[^]]*]\\(([^)\\s]+)\\)");

    /// Released programs, units and alert rules print these. `AlertRulesIT` checks the anchors of the alerts.
    private static final List<String> RELEASED_LINKS = List.of("concepts.md", "configuration.md", "lease-file.md",
            "metrics.md", "networking.md#source-addresses-and-routes", "operations.md", "ownership.md", "resources.md",
            "troubleshooting.md#fcinoquorum");

    @Test
    void theCommandsAreCurrent() throws IOException {
        Manual.requireCurrent(Manual.DOCS.resolve("commands.md"), CommandsPage.text());
    }

    @Test
    void everyExitCodeIsExplained() throws IOException {
        var page = Files.readString(Manual.DOCS.resolve("cli.md"));
        assertThat(ExitCode.values()).allSatisfy(code -> assertThat(page).contains("\n| " + code.number() + " | "));
    }

    @Test
    void theLinksOfEarlierReleasesStillWork() throws IOException {
        for (var link : RELEASED_LINKS) {
            var parts = List.of(link.split("#", 2));
            assertThat(anchors(Manual.DOCS.resolve(parts.getFirst()))).containsAll(parts.subList(1, parts.size()));
        }
    }

    @Test
    void theApiAndItsPagesNameEachOther() throws IOException {
        var page = Files.readString(Manual.DOCS.resolve("api.md"));
        try (var files = Files.walk(Manual.ROOT.resolve("proto/src/main/proto"))) {
            for (var file : files.filter(f -> f.toString().endsWith(".proto")).toList()) {
                var text = Files.readString(file);
                assertThat(Pattern.compile("docs/[A-Za-z-]+\\.md").matcher(text).results())
                        .allSatisfy(named -> assertThat(Manual.ROOT.resolve(named.group())).exists());
                if (text.contains("package fci.v1;")) {
                    assertThat(Pattern.compile("^service (\\w+)", Pattern.MULTILINE).matcher(text).results())
                            .allSatisfy(service -> assertThat(page).contains("`" + service.group(1) + "`"));
                }
            }
        }
    }

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        var broken = new ArrayList<String>();
        for (var page : Manual.pages()) {
            var links = LINK.matcher(Files.readString(page));
            while (links.find()) {
                var parts = links.group(1).split("#", 2);
                if (parts[0].contains("://")) {
                    continue;
                }
                var target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.exists(target) || parts.length == 2 && !anchors(target).contains(parts[1])) {
                    broken.add(page + ": " + links.group(1));
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageIsInTheTableOfTheReadmeAndInTheSite() throws IOException {
        var readme = Files.readString(Manual.ROOT.resolve("README.md"));
        var site = Files.readString(Manual.ROOT.resolve("packaging/site/mkdocs.yml"));
        assertThat(Manual.pages().subList(1, Manual.pages().size()))
                .allSatisfy(page -> assertThat(site).contains(" " + page.getFileName() + "\n"));
        try (var files = Files.list(Manual.DOCS)) {
            assertThat(files.map(file -> "(docs/" + file.getFileName() + ")")).allSatisfy(link -> assertThat(readme)
                    .contains(link));
        }
    }

    /// As hosting sites make them of headings.
    private static Set<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream().filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ ", "").toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_ -]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }
}
