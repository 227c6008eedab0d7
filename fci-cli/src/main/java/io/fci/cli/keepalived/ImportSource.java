package io.fci.cli.keepalived;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/// A file and the node that it belongs to.
///
/// @param id the node as `@` conditions name it; empty if unknown
/// @param guessed the operator did not name the node
record ImportSource(String id, Path file, boolean guessed) {
    private static final int MAX_NODES = 64;
    private static final Pattern NAMED = Pattern.compile("([\\w.-]+)=(.+)");

    /// @param arguments each `FILE` or `NODE=FILE`
    static List<ImportSource> of(List<String> arguments) {
        var given = arguments.stream().map(ImportSource::parse).toList();
        var sources = given.size() == 1 ? given.getFirst().byConditions() : named(given, ImportSource::stem);
        if (given.size() > 1 && !distinct(sources)) {
            sources = named(
                    given, file -> Optional
                            .ofNullable(Path.of(file.toAbsolutePath().normalize().resolveSibling("").toString()
                                    .replaceFirst("(/etc)?/keepalived$", "")).getFileName())
                            .map(Path::toString).orElse(""));
        }
        if (sources.size() > 1 && !distinct(sources) || sources.size() > MAX_NODES) {
            throw new IllegalArgumentException(
                    "give each file as NODE=FILE, with a different name for each of at most " + MAX_NODES + " nodes");
        }
        return sources;
    }

    String node() {
        return VrrpGroupMapper.nodeName(id);
    }

    private static ImportSource parse(String argument) {
        var named = NAMED.matcher(argument);
        return named.matches()
                ? new ImportSource(named.group(1), Path.of(named.group(2)), false)
                : new ImportSource("", Path.of(argument), true);
    }

    /// One file with conditions describes several nodes. A pipe cannot be read again for each of them.
    private List<ImportSource> byConditions() {
        var ids = guessed && Files.isRegularFile(file) ? new ConfigPreprocessor(file, "").ids() : Set.<String>of();
        return ids.isEmpty() ? List.of(this) : ids.stream().map(each -> new ImportSource(each, file, true)).toList();
    }

    private static String stem(Path file) {
        return String.valueOf(file.getFileName()).replaceAll("[-_.]?keepalived|\\.conf\\b", "")
                .replaceFirst("^[-_.]+", "").replaceFirst("\\..*", "");
    }

    private static List<ImportSource> named(List<ImportSource> sources, Function<Path, String> naming) {
        return sources.stream()
                .map(each -> each.guessed ? new ImportSource(naming.apply(each.file), each.file, true) : each).toList();
    }

    private static boolean distinct(List<ImportSource> sources) {
        return sources.stream().filter(each -> !each.id.isEmpty()).map(ImportSource::node).distinct().count() == sources
                .size();
    }
}
