package io.fci.guard.containment;

import io.fci.guard.linux.Descriptor;
import io.fci.guard.linux.Inotify;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Reports which cgroups were created, removed or entered by a process. A cgroup that cannot be watched counts as
/// changed every time. Not thread-safe.
final class CgroupWatch {
    /// Enough to empty a full queue of the kernel's default size.
    private static final int MAX_READS = 64;

    private final Path mount;
    private final Predicate<Path> ignored;
    private final Log log;
    private final Optional<Inotify> inotify;
    private final Map<Integer, Path> paths = new HashMap<>();
    private final Map<Path, Integer> watches = new HashMap<>();
    private final Set<Path> unwatched = new HashSet<>();
    private boolean eventsLost = true;
    private boolean warned;

    /// @param ignored cgroups that are not watched, with all below them
    CgroupWatch(Path mount, Predicate<Path> ignored, Log log) {
        this.mount = mount;
        this.ignored = ignored;
        this.log = log;
        this.inotify = open();
    }

    private Optional<Inotify> open() {
        try {
            return Optional.of(new Inotify());
        } catch (SystemCallException e) {
            warn(e);
            return Optional.empty();
        }
    }

    Optional<Descriptor> descriptor() {
        return inotify.map(Inotify::descriptor);
    }

    boolean needsPolling() {
        return eventsLost || !unwatched.isEmpty();
    }

    List<Path> all() {
        var all = new ArrayList<>(watches.keySet());
        all.addAll(unwatched);
        return all;
    }

    /// Adds what has changed since the last call; the first call adds everything.
    void collect(Set<Path> changed) throws IOException {
        boolean lost = eventsLost;
        // Stays set if an exception drops events.
        eventsLost = true;
        if (!drain(changed) || lost) {
            all().forEach(cgroup -> remove(cgroup, changed));
            add(mount, changed);
        } else {
            var retry = Set.copyOf(unwatched);
            unwatched.clear();
            changed.addAll(retry);
            for (var cgroup : retry) {
                if (!retry.contains(cgroup.getParent())) {
                    add(cgroup, changed);
                }
            }
        }
        eventsLost = false;
    }

    /// @return whether all events were seen
    private boolean drain(Set<Path> changed) throws IOException {
        boolean complete = true;
        for (int i = 0; i < MAX_READS; i++) {
            var events = inotify.isPresent() ? inotify.get().read() : List.<Inotify.Event>of();
            if (events.isEmpty()) {
                return complete;
            }
            for (var event : events) {
                complete &= !event.is(Inotify.OVERFLOW) && apply(event, changed);
            }
        }
        return false;
    }

    private boolean apply(Inotify.Event event, Set<Path> changed) throws IOException {
        var cgroup = paths.get(event.watch());
        if (cgroup == null) {
            return true;
        }
        try {
            if (event.is(Inotify.CREATE)) {
                add(cgroup.resolve(event.name()), changed);
            } else if (event.is(Inotify.DELETE)) {
                remove(cgroup.resolve(event.name()), changed);
            } else if (event.name().equals("cgroup.procs") || event.name().equals("cgroup.events")) {
                changed.add(cgroup);
            }
            return true;
        } catch (InvalidPathException e) {
            // The locale cannot encode the name; a directory listing still finds it.
            return false;
        }
    }

    private void add(Path cgroup, Set<Path> changed) throws IOException {
        if (ignored.test(cgroup)) {
            return;
        }
        // The watch comes first, so that nothing happens unseen between the listing and the watch.
        if (!watch(cgroup) && Files.isDirectory(cgroup)) {
            unwatched.add(cgroup);
        }
        // The kernel reports changes of this file only after a lookup has created its inode.
        boolean _ = Files.exists(cgroup.resolve("cgroup.events"));
        changed.add(cgroup);
        for (var child : Cgroups.children(cgroup)) {
            add(child, changed);
        }
    }

    private boolean watch(Path cgroup) {
        if (inotify.isEmpty()) {
            return false;
        }
        try {
            int watch = inotify.get().add(cgroup, Inotify.CREATE | Inotify.DELETE | Inotify.MODIFY);
            var previous = watches.put(cgroup, watch);
            if (previous != null && previous != watch) {
                unwatch(previous);
            }
            paths.put(watch, cgroup);
            return true;
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ENOENT) {
                warn(e);
            }
            return false;
        }
    }

    private void remove(Path cgroup, Set<Path> changed) {
        var watch = watches.remove(cgroup);
        if (watch != null) {
            unwatch(watch);
        }
        if (unwatched.remove(cgroup) || watch != null) {
            changed.add(cgroup);
        }
    }

    /// The kernel may keep the watch of a removed cgroup.
    private void unwatch(int watch) {
        paths.remove(watch);
        inotify.orElseThrow().remove(watch);
    }

    private void warn(SystemCallException e) {
        if (!warned) {
            log.warn("Cannot watch cgroups, polling them instead", "error", e.getMessage(),
                    "hint", "raise the fs.inotify limits");
        }
        warned = true;
    }
}
