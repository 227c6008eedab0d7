package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The mount table of this process.
record HostMounts(List<Path> points) {
    static HostMounts read() throws IOException {
        return new HostMounts(lines(Path.of("/proc/self/mountinfo")).map(words -> path(words[4])).toList());
    }

    /// An unrelated mount point need not be valid UTF-8.
    private static Stream<String[]> lines(Path table) throws IOException {
        return new String(DurableFile.read(table).getBytes(StandardCharsets.ISO_8859_1), UTF_8).lines()
                .map(line -> line.strip().split("[ \t]+", -1));
    }

    /// Both tables write spaces and backslashes as octal escapes.
    private static Path path(String field) {
        return Path.of(Pattern.compile("\\\\([01][0-7]{2})").matcher(field).replaceAll(
                escape -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 8)))));
    }

    /// The path itself if it exists, or else its nearest ancestor that does.
    static Path existing(Path path) {
        return Files.exists(path) ? path : existing(path.getParent());
    }

    static Path real(Path path) throws IOException {
        var existing = existing(path);
        return existing.toRealPath().resolve(existing.relativize(path));
    }

    boolean has(Path directory) throws IOException {
        return !Files.isSymbolicLink(directory) && points.contains(real(directory));
    }

    Path pointOf(Path path) throws IOException {
        return points.stream().filter(real(path)::startsWith).max(Comparator.comparingInt(Path::getNameCount))
                .orElse(Path.of("/"));
    }

    /// Whether a file system at that point would hold the path, and is not there.
    boolean lacks(Path point, Path path) throws IOException {
        return real(path).startsWith(point) && point.getNameCount() > pointOf(path).getNameCount();
    }

    /// The points at which the system mounts something when it boots.
    static List<Path> configured(Path fstab) throws IOException {
        return !Files.isReadable(fstab)
                ? List.of()
                : lines(fstab)
                        .filter(words -> words.length > 2 && !words[0].startsWith("#") && words[1].startsWith("/"))
                        .filter(words -> words.length == 3 || !List.of(words[3].split(",", -1)).contains("noauto"))
                        .map(words -> path(words[1])).toList();
    }

    /// A file system below a directory would move with it, and be erased with it.
    void requireNoneIn(List<Path> trees) throws IOException {
        for (var tree : trees) {
            var point = Files.isDirectory(tree, LinkOption.NOFOLLOW_LINKS)
                    ? below(tree.toRealPath())
                    : Optional.<Path>empty();
            if (point.isPresent()) {
                throw new IOException(point.get() + " is a mount point, which a clone cannot replace; unmount it");
            }
        }
    }

    private Optional<Path> below(Path tree) {
        return points.stream().filter(point -> point.startsWith(tree)).findFirst();
    }
}
