package io.fci.guard.containment;

import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// Requested services that the Raft log does not know yet, so that nothing blocks their group's failover. The next owner
/// would request them again, so they must end with the ownership. Each has a symbolic link to its cgroup, through which
/// the launcher, `fci-unit clear` and the next guard find it.
final class UnrecordedServices {
    private final Path directory;
    private final ServiceManagers managers;
    private final Executor worker;
    private final Log log;
    private final Map<String, Path> cgroups = new ConcurrentHashMap<>();
    /// The units that must stop, until they have.
    private final Set<String> due = ConcurrentHashMap.newKeySet();
    private final Set<String> stopping = ConcurrentHashMap.newKeySet();

    /// Stops the services that an earlier guard has left.
    UnrecordedServices(Path run, ServiceManagers managers, Executor worker, Log log) throws IOException {
        this.directory = Files.createDirectories(run.resolve("delegated"));
        this.managers = managers;
        this.worker = worker;
        this.log = log;
        try (var links = Files.newDirectoryStream(directory)) {
            for (var link : links) {
                if (Files.isSymbolicLink(link) && ServiceManagers.manages(Cgroups.name(link))) {
                    cgroups.put(Cgroups.name(link), Files.readSymbolicLink(link));
                }
            }
        }
        cgroups.keySet().forEach(this::stop);
    }

    void add(String unit, Path cgroup) {
        if (cgroups.putIfAbsent(unit, cgroup) == null) {
            try {
                Files.createSymbolicLink(directory.resolve(unit), cgroup);
            } catch (IOException e) {
                log.warn("Cannot tell the launcher about a requested service", "unit", unit, "error", e);
            }
        }
    }

    boolean includes(String unit) {
        return cgroups.containsKey(unit);
    }

    /// Does not cancel a stop.
    void remove(String unit) {
        if (!due.contains(unit) && cgroups.remove(unit) != null) {
            try {
                Files.deleteIfExists(directory.resolve(unit));
            } catch (IOException e) {
                log.warn("Cannot remove the launcher's link to a requested service", "unit", unit, "error", e);
            }
        }
    }

    /// Kills the service at once, and then stops it so that its manager does not restart it. Does not block.
    void stop(String unit) {
        var cgroup = cgroups.get(unit);
        if (cgroup != null && due.add(unit)) {
            log.warn(
                    "Stopping a requested service, because the cluster has not recorded it and may fail its group over",
                    "unit", unit);
            attempt(unit, cgroup);
        }
    }

    /// @return whether any stop has not finished
    boolean retry() {
        cgroups.forEach((unit, cgroup) -> {
            if (due.contains(unit)) {
                attempt(unit, cgroup);
            }
        });
        return !due.isEmpty();
    }

    private void attempt(String unit, Path cgroup) {
        try {
            Cgroups.kill(cgroup);
        } catch (IOException e) {
            log.warn("Cannot kill a cgroup", "cgroup", cgroup, "error", e);
        }
        if (stopping.add(unit)) {
            worker.execute(() -> {
                try {
                    managers.stop(unit);
                    due.remove(unit);
                    remove(unit);
                } catch (IOException e) {
                    log.warn("Cannot stop a requested service, will retry", "unit", unit, "error", e.getMessage());
                } finally {
                    stopping.remove(unit);
                }
            });
        }
    }
}
