package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The mounts that one process sees. Reading them touches no mounted file system.
record MountTable(List<Mount> mounts) {
    private static final Path SELF = Path.of("/proc/self");
    private static final int MAX_LINKS = 40;
    private static final int CHUNK_CHARS = 8_192;

    static MountTable current() throws IOException {
        return of(SELF, _ -> true);
    }

    interface Filter {
        boolean accepts(Mount mount) throws IOException;
    }

    /// Holds only the accepted mounts in memory. The guard runs many probes at once in a small heap, and the table of a
    /// container host has megabytes.
    static MountTable of(Path process, Filter filter) throws IOException {
        var accepted = new ArrayList<Mount>();
        // Not newBufferedReader: an unrelated mount point need not be valid UTF-8.
        try (var in = new InputStreamReader(Files.newInputStream(process.resolve("mountinfo")), UTF_8)) {
            var chunk = new char[CHUNK_CHARS];
            var text = new StringBuilder();
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                int end = text.append(chunk, 0, count).lastIndexOf("\n") + 1;
                for (var mount : parse(text.substring(0, end)).mounts) {
                    if (filter.accepts(mount)) {
                        accepted.add(mount);
                    }
                }
                text.delete(0, end);
            }
        }
        return new MountTable(accepted);
    }

    static MountTable parse(String mountinfo) throws IOException {
        var mounts = new ArrayList<Mount>();
        for (String line : mountinfo.split("\n", -1)) {
            if (!line.isEmpty()) {
                mounts.add(Mount.parse(line));
            }
        }
        return new MountTable(mounts);
    }

    /// Includes hidden mounts.
    List<Mount> at(String point) {
        return mounts.stream().filter(mount -> mount.point().equals(point)).toList();
    }

    List<Mount> children(Mount parent) {
        return mounts.stream().filter(mount -> mount.parent() == parent.id() && mount.id() != parent.id()).toList();
    }

    /// The mount in which a lookup of the canonical `path` ends. Empty in a chroot whose root is no mount point.
    Optional<Mount> serving(String path) {
        var along = mounts.stream().filter(mount -> Mount.within(path, mount.point())).toList();
        Optional<Mount> reached = Optional.empty();
        var next = along.stream().filter(mount -> mount.parent() == mount.id()
                || along.stream().noneMatch(other -> other.id() == mount.parent())).toList();
        while (!next.isEmpty()) {
            // Of two siblings, the one nearer to the root hides the other.
            reached = next.stream().reduce((a, b) -> a.point().length() < b.point().length() ? a : b);
            next = new MountTable(along).children(reached.orElseThrow());
        }
        return reached;
    }

    /// The mount that is visible at `point`, if that is a mount point.
    Optional<Mount> top(String point) {
        return serving(point).filter(mount -> mount.point().equals(point));
    }

    boolean visible(Mount mount) {
        return serving(mount.point()).filter(top -> top.id() == mount.id()).isPresent();
    }

    /// Like `realpath -m`, but does not stat a mount point, which would hang or fail on dead storage.
    String canonical(String path) throws IOException {
        return canonical(path, _ -> this);
    }

    /// [#canonical(String)] in the current table, without holding all of it in memory.
    static String currentCanonical(String path) throws IOException {
        return canonical(path, step -> of(SELF, mount -> Mount.within(step, mount.point())));
    }

    private interface Lookup {
        /// A table with at least the mounts that lie on the way to `path`.
        MountTable along(String path) throws IOException;
    }

    private static String canonical(String path, Lookup lookup) throws IOException {
        var remaining = new ArrayDeque<>(List.of(path.split("/", -1)));
        var resolved = Path.of("/");
        int links = 0;
        while (!remaining.isEmpty()) {
            var next = resolved.resolve(remaining.removeFirst()).normalize();
            if (lookup.along(next.toString()).top(next.toString()).isPresent() || !Files.isSymbolicLink(next)) {
                resolved = next;
                continue;
            }
            if (++links > MAX_LINKS) {
                throw new IOException(path + ": too many levels of symbolic links");
            }
            var target = Files.readSymbolicLink(next);
            List.of(target.toString().split("/", -1)).reversed().forEach(remaining::addFirst);
            if (target.isAbsolute()) {
                resolved = Path.of("/");
            }
        }
        return resolved.toString();
    }
}
