package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The mounts that one process sees. Reading them touches no mounted file system.
record MountTable(List<Mount> mounts) {
    private static final int MAX_LINKS = 40;

    static MountTable current() throws IOException {
        return of(Path.of("/proc/self"));
    }

    static MountTable of(Path process) throws IOException {
        // Not readString: an unrelated mount point need not be valid UTF-8.
        return parse(new String(Files.readAllBytes(process.resolve("mountinfo")), UTF_8));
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
        var remaining = new ArrayDeque<>(List.of(path.split("/", -1)));
        var resolved = Path.of("/");
        int links = 0;
        while (!remaining.isEmpty()) {
            var next = resolved.resolve(remaining.removeFirst()).normalize();
            if (at(next.toString()).stream().anyMatch(this::visible) || !Files.isSymbolicLink(next)) {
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
