package io.fci.guard.containment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/// Cgroups outside FCI's own that belong to one resource, such as that of a container. Each has a symbolic link in
/// the run directory, through which the launcher kills it when the guard is dead or hangs. Reading needs no lock.
final class AdoptedCgroups {
    private final Path directory;
    private final Map<Path, Adopted> all = new ConcurrentHashMap<>();

    enum State {
        RUNNING, FROZEN, KILLED, RELEASED
    }

    record Adopted(Path cgroup, long id, OriginCgroup origin, AtomicReference<State> state) {
        Adopted(Path cgroup, long id, OriginCgroup origin) {
            this(cgroup, id, origin, new AtomicReference<>(State.RUNNING));
        }

        /// False if the cgroup was removed, even if its name is in use again.
        boolean exists() throws IOException {
            return Cgroups.id(cgroup) == id;
        }

        void freeze() throws IOException {
            // A second write would hide a thaw from the kill.
            if (exists() && (state.compareAndSet(State.RUNNING, State.FROZEN)
                    || state.compareAndSet(State.KILLED, State.FROZEN))) {
                Cgroups.setFrozen(cgroup, true);
                if (state.get() == State.RELEASED) {
                    Cgroups.setFrozen(cgroup, false);
                }
            }
        }

        boolean awaitsKill() {
            return state.get() == State.FROZEN;
        }

        void kill() throws IOException {
            kill(false);
        }

        /// @param releasedFrozen it awaited its kill when it was released
        private void kill(boolean releasedFrozen) throws IOException {
            if (!exists()) {
                return;
            }
            Cgroups.kill(cgroup);
            // Its manager can thaw it at any time, so the freezer is read after the kill.
            if (state.get() == State.RUNNING
                    || (releasedFrozen || awaitsKill()) && !Cgroups.isFreezerSet(cgroup)
                            && Cgroups.isPopulated(cgroup)) {
                origin.recaptures.incrementAndGet();
            }
            state.updateAndGet(last -> last == State.RELEASED ? last : State.KILLED);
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
        origin.recaptures.incrementAndGet();
        // A concurrent kill either has seen the entry or has set this flag.
        if (origin.killed) {
            adopted.kill();
        }
        origin.changed();
    }

    void release(Adopted adopted) throws IOException {
        if (adopted.state().getAndSet(State.RELEASED) == State.FROZEN) {
            adopted.kill(true);
        }
        Files.deleteIfExists(link(adopted));
        // The guard or the launcher may have frozen it, and its manager may use it again.
        if (adopted.exists() && Cgroups.isFreezerSet(adopted.cgroup())) {
            Cgroups.setFrozen(adopted.cgroup(), false);
        }
        all.remove(adopted.cgroup());
        adopted.origin().changed();
    }

    private Path link(Adopted adopted) {
        return directory.resolve(Long.toString(adopted.id()));
    }
}
