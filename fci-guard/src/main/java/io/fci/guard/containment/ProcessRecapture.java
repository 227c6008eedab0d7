package io.fci.guard.containment;

import io.fci.guard.linux.Child;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Deals with the marked processes in a foreign cgroup. A scope or container that holds nothing else is adopted, which
/// keeps its limits and device rules. From any other cgroup the processes are moved back. Not thread-safe.
final class ProcessRecapture {
    private static final int KILL = 9;
    private static final int MAX_PASSES = 8;
    /// The cgroup of an OCI container has its id in the name. LXC creates its own, without systemd.
    private static final Pattern CONTAINER = Pattern.compile("[0-9a-f]{64}|^lxc\\.payload\\.");

    private final Path mount;
    private final Optional<GroupSlices> units;
    private final ProcessMarkers markers;
    private final AdoptedCgroups adopted;
    private final Executor worker;
    private final Log log;
    /// Foreign cgroups that may still hold processes of these origins.
    private final Map<Path, Set<OriginCgroup>> remaining = new HashMap<>();

    ProcessRecapture(Path mount, Optional<Path> units, ProcessMarkers markers, AdoptedCgroups adopted, Executor worker,
            Log log) {
        this.mount = mount;
        this.units = units.map(GroupSlices::new);
        this.markers = markers;
        this.adopted = adopted;
        this.worker = worker;
        this.log = log;
    }

    /// Cgroups that need another inspection even if they do not change.
    Set<Path> unfinished() {
        return remaining.keySet();
    }

    boolean anyRemaining(Predicate<Path> ofOrigin) {
        for (var origins : remaining.values()) {
            for (var origin : origins) {
                if (ofOrigin.test(origin.cgroup)) {
                    return true;
                }
            }
        }
        return false;
    }

    void inspect(Path cgroup) throws IOException {
        var found = new HashSet<OriginCgroup>();
        // A process may fork between the listing and its own move or exit, so only a pass without either is proof.
        boolean again = true;
        for (int pass = 0; again && pass < MAX_PASSES; pass++) {
            found.clear();
            again = !isUnitOfGroup(cgroup) && adopted.covering(cgroup).isEmpty() && pass(cgroup, found);
        }
        for (var origin : remaining.getOrDefault(cgroup, Set.of())) {
            if (!found.contains(origin)) {
                origin.removeProblem(cgroup.toString());
            }
        }
        if (found.isEmpty()) {
            remaining.remove(cgroup);
        } else {
            remaining.put(cgroup, found);
        }
    }

    /// @return whether the listing may be out of date
    private boolean pass(Path cgroup, Set<OriginCgroup> found) throws IOException {
        boolean again = false;
        for (int pid : Cgroups.processes(cgroup)) {
            var match = pid == 0 ? Optional.<ProcessMarkers.Match>empty() : markers.identify(pid);
            if (match.isEmpty()) {
                again |= pid != 0 && !ProcFiles.exists(pid);
            } else if (!SharedServices.includesProcess(pid)) {
                var origin = match.get().origin();
                var scope = scopeOf(cgroup, match.get().exact());
                if (scope.isPresent() && holdsOnly(Cgroups.processesBelow(scope.get()), origin)) {
                    adopted.adopt(scope.get(), origin);
                    return true;
                }
                if (match.get().exact() || !ProcFiles.isInOtherNamespace(pid, "pid")) {
                    found.add(origin);
                    again |= capture(pid, cgroup, origin);
                }
            }
        }
        return again;
    }

    private boolean isUnitOfGroup(Path cgroup) {
        return units.isPresent() && units.get().isInUnit(cgroup);
    }

    /// The scope or container that the cgroup is part of. A login session must not be emptied either: su would hang
    /// waiting for logind, and logind would remove the user's shared memory.
    private Optional<Path> scopeOf(Path cgroup, boolean exact) {
        var path = mount;
        for (var part : mount.relativize(cgroup)) {
            var name = part.toString();
            path = path.resolve(part);
            if (name.endsWith(".scope") || CONTAINER.matcher(name).find()) {
                return Optional.of(path);
            }
            if (!exact && !name.endsWith(".slice") && !name.startsWith("user@") && !name.equals("libpod_parent")) {
                // Possibly the hierarchy of a nested machine.
                break;
            }
        }
        return Optional.empty();
    }

    /// Whether the scope is empty or an unrelated process has joined it. What enters a container (`podman exec`) is
    /// part of the container.
    boolean mustRelease(AdoptedCgroups.Adopted scope) throws IOException {
        return !Cgroups.isPopulated(scope.cgroup()) || (!CONTAINER.matcher(Cgroups.name(scope.cgroup())).find()
                && !holdsOnly(Cgroups.processesBelow(scope.cgroup()), scope.origin()));
    }

    private boolean holdsOnly(List<Integer> pids, OriginCgroup origin) {
        var members = new HashSet<>(pids);
        for (int pid : pids) {
            // A process whose parent is a member is judged by that parent.
            if (pid == 0 || (!isOf(pid, origin) && !members.contains(ProcFiles.parent(pid)) && ProcFiles.exists(pid))) {
                return false;
            }
        }
        return true;
    }

    private boolean isOf(int pid, OriginCgroup origin) {
        var match = markers.identify(pid);
        return match.isPresent() && match.get().origin().equals(origin);
    }

    /// @return whether the process has left the cgroup
    private boolean capture(int pid, Path cgroup, OriginCgroup origin) throws IOException {
        var held = Child.strange(pid);
        if (held.isEmpty()) {
            return true;
        }
        try (var process = held.get()) {
            // The pid may have been reused before the pidfd was opened, and a program that was just starting may
            // have joined its own cgroup since the listing.
            if (!isOf(pid, origin) || !Cgroups.processes(cgroup).contains(pid)) {
                return true;
            }
            boolean moved = !origin.killed && moveBack(pid, origin);
            origin.recaptures.incrementAndGet();
            if (origin.killed) {
                return !process.signal(KILL);
            }
            if (moved || process.ended().readable(0)) {
                return true;
            }
        }
        var problem = "runs process " + pid + " (" + ProcFiles.name(pid) + ") outside the lease, and the kernel refuses"
                + " to move it back; configure the program to stay in its cgroup";
        if (origin.addProblem(cgroup.toString(), problem)) {
            log.warn("Resource escaped containment", "cgroup", origin.cgroup, "problem", problem);
            origin.examine(() -> origin.enforce(problem), worker,
                    error -> log.error("Cannot fail an escaped resource", "cgroup", origin.cgroup, "error", error));
        }
        return false;
    }

    /// Each target lies beneath a freezer of the process's own group, so the move thaws nothing.
    private boolean moveBack(int pid, OriginCgroup origin) throws IOException {
        if (origin.is(EscapePolicy.Kind.UNIT) && units.isPresent()) {
            // In its unit the process gets systemd's orderly stop.
            for (var unit : Cgroups.children(units.get().of(origin.cgroup.getParent()))) {
                if (isUnitOfGroup(unit) && isUnitOf(unit, origin) && moveInto(pid, unit)) {
                    return true;
                }
            }
        }
        return moveInto(pid, origin.cgroup);
    }

    /// The unit is empty if its only process has escaped, and its name differs if the resource uses an alias.
    private boolean isUnitOf(Path unit, OriginCgroup origin) throws IOException {
        return origin.policy.orElseThrow().arguments().contains(Cgroups.name(unit))
                || Cgroups.processesBelow(unit).stream().limit(1).anyMatch(pid -> isOf(pid, origin));
    }

    /// A cgroup that passes controllers to its children takes no processes itself.
    private static boolean moveInto(int pid, Path cgroup) {
        if (Cgroups.move(pid, cgroup)) {
            return true;
        }
        var leaf = cgroup.resolve("fci.returned");
        return ProcFiles.exists(pid) && (leaf.toFile().mkdir() || Files.isDirectory(leaf)) && Cgroups.move(pid, leaf);
    }
}
