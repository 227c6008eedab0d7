package io.fci.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Terminal;
import io.fci.v1.GroupSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// The manual names everything that can be typed, and its pages find each other.
class ManualTest {
    private static final Pattern LINK = Pattern.compile("\\[[^]]*]\\(([^)\\s]+)\\)");

    /// Explained by every command's own help, or the short form of another one.
    private static final Set<String> WITHOUT_SAYING = Set.of("--help", "--version");

    @Test
    void everyCommandAndOptionIsOnItsPage() throws IOException {
        var page = Files.readString(Manual.DOCS.resolve("cli.md"));
        var nowhere = new PrintWriter(new StringWriter());
        var missing = new ArrayList<String>();
        missing(missing, page, Fci.line(new Terminal(nowhere, nowhere, false)).getCommandSpec());
        Arrays.stream(ExitCode.values()).filter(code -> !page.contains("\n| " + code.number() + " | "))
                .forEach(code -> missing.add("exit code " + code.number()));
        assertThat(missing).isEmpty();
    }

    /// An option must be in its command's table row, or in a section that applies to that command.
    private static void missing(List<String> missing, String page, CommandSpec command) {
        var name = command.qualifiedName();
        var row = page.lines().filter(Pattern.compile("^\\| `" + name + "[ `]").asPredicate())
                .collect(Collectors.joining());
        if (row.isEmpty() && command.subcommands().isEmpty()) {
            missing.add(name);
        }
        var documented = row + section(page, "Common options")
                + (name.equals("fci create") ? section(page, "Create a group") : "");
        command.options().stream().filter(option -> !option.hidden()).flatMap(option -> Stream.of(option.names()))
                .filter(option -> option.startsWith("--") && !WITHOUT_SAYING.contains(option))
                .filter(option -> !documented.contains("`" + option + "`"))
                .forEach(option -> missing.add(name + " " + option));
        command.subcommands().values().stream().map(CommandLine::getCommandSpec)
                .forEach(each -> missing(missing, page, each));
    }

    private static String section(String page, String heading) {
        assertThat(page).contains("\n## " + heading + "\n");
        return page.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    }

    @Test
    void everyFieldOfAGroupIsOnAPage() throws IOException {
        var pages = Files.readString(Manual.DOCS.resolve("resources.md"))
                + Files.readString(Manual.DOCS.resolve("placement.md"))
                + Files.readString(Manual.DOCS.resolve("replication.md"))
                + Files.readString(Manual.DOCS.resolve("requirements.md"));
        var fields = new HashSet<String>();
        collect(fields, GroupSpec.getDescriptor(), new HashSet<>());
        assertThat(fields).contains("possible_nodes", "announce_interval").allSatisfy(field -> assertThat(pages)
                .containsPattern("`([a-z_.]*\\.)?" + field + "[`.]"));
    }

    /// What a cluster only says is no parameter; a type that no release knows is none, either.
    private static void collect(Set<String> fields, Descriptor type, Set<Descriptor> seen) {
        for (var field : type.getFields()) {
            if (!field.getName().equals("custom")) {
                fields.add(field.getName());
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()
                        && !field.getMessageType().equals(Duration.getDescriptor()) && seen.add(field
                                .getMessageType())) {
                    collect(fields, field.getMessageType(), seen);
                }
            }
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
    void everyPageIsInTheTableOfTheReadme() throws IOException {
        var readme = Files.readString(Manual.ROOT.resolve("README.md"));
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
