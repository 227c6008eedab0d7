package io.fci.guard.containment;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The groups that have started work which FCI can neither find nor stop. Nothing shows when that work ends, so a group
/// stays listed for the rest of its epoch, even if the resource restarts. Takes no lock.
final class UntrackedWork {
    private final Path root;
    private final Set<Path> groups = ConcurrentHashMap.newKeySet();

    /// @param root the cgroup of this node's groups
    UntrackedWork(Path root) {
        this.root = root;
    }

    void add(OriginCgroup origin) {
        groups.removeIf(Files::notExists);
        if (groups.add(root.resolve(root.relativize(origin.cgroup).getName(0)))) {
            origin.changed();
        }
    }

    boolean includes(Path group) {
        return groups.contains(group);
    }
}
