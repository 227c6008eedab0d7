package io.fci.guard.containment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Cgroups outside FCI's own that belong to one resource, such as that of a container. Each has a symbolic link in
/// the run directory, through which the launcher kills it when the guard is dead or hangs. Reading needs no lock.
final class AdoptedCgroups {
    private final Path directory;
    private final Map<Path, Adopted> all = new ConcurrentHashMap<>();

    record Adopted(Path cgroup, long id, OriginCgroup origin) {
        /// False if the cgroup was removed, even if its name is in use again.
        boolean exists() throws IOException {
            return Cgroups.id(cgroup) == id;
        }

        void kill() throws IOException {
            if (exists()) {
                Cgroups.kill(cgroup);
            }
        }
    }

    /// @param retired gets the cgroups that an earlier guard had adopted
    AdoptedCgroups(Path run, OriginCgroup retired) throws IOException {
        directory = Files.createDirectories(run.resolve("adopted"));
        try (var links = Files.newDirectoryStream(directory)) {
            for (var link : links) {
                var id = link.getFileName().toString();
                if (id.matches("[0-9]{1,18}") && Files.isSymbolicLink(link)) {
                    var cgroup = Files.readSymbolicLink(link);
                    all.put(cgroup, new Adopted(cgroup, Long.parseLong(id), retired));
                }
            }
        }
    }

    Collection<Adopted> all() {
        return all.values();
    }

    /// The adopted cgroup that is this one or an ancestor of it.
    Optional<Adopted> covering(Path cgroup) {
        for (var path = cgroup; path != null; path = path.getParent()) {
            var adopted = all.get(path);
            if (adopted != null) {
                return Optional.of(adopted);
            }
        }
        return Optional.empty();
    }

    void adopt(Path cgroup, OriginCgroup origin) throws IOException {
        var adopted = new Adopted(cgroup, Cgroups.id(cgroup), origin);
        if (adopted.id() == 0) {
            return;
        }
        Files.createSymbolicLink(link(adopted), cgroup);
        all.put(cgroup, adopted);
        // A concurrent kill either has seen the entry or has set this flag.
        if (origin.killed) {
            adopted.kill();
        }
        origin.changed();
    }

    void release(Adopted adopted) throws IOException {
        Files.deleteIfExists(link(adopted));
        all.remove(adopted.cgroup());
        adopted.origin().changed();
    }

    private Path link(Adopted adopted) {
        return directory.resolve(Long.toString(adopted.id()));
    }
}
