package io.fci.guard.containment;

import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Services and containers that a manager runs at the request of a resource. They are not its descendants and carry no
/// marker. No method blocks: the managers are called on worker threads.
final class DelegatedUnits {
    /// Each holds a command line of at most 64 KiB.
    private static final int MAX_PENDING = 128;

    /// Has an empty file for each unit, for the next guard and for `fci-unit clear`. A timer, or a service that awaits
    /// its restart, has no cgroup by which they could find it.
    private final Path directory;
    private final ServiceManagers managers;
    private final Optional<String> slice;
    private final Executor worker;
    private final Consumer<String> found;
    private final Log log;
    private final Map<String, Delegation> byUnit = new ConcurrentHashMap<>();
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    private static final class Delegation {
        final OriginCgroup origin;
        final int client;
        final AtomicBoolean busy = new AtomicBoolean();
        volatile boolean stopping;
        volatile boolean warned;

        Delegation(OriginCgroup origin, int client) {
            this.origin = origin;
            this.client = client;
        }
    }

    /// @param units the slice that the lease covers
    /// @param found receives each unit that turns out to belong to a resource
    /// @param retired gets the units that an earlier guard had found
    DelegatedUnits(Path run, Optional<Path> units, OriginCgroup retired, Executor worker, Consumer<String> found,
            Log log) throws IOException {
        this.directory = Files.createDirectories(run.resolve("delegated"));
        this.managers = new ServiceManagers(run);
        this.slice = units.map(Cgroups::name);
        this.worker = worker;
        this.found = found;
        this.log = log;
        try (var files = Files.list(directory)) {
            files.map(Cgroups::name).filter(ServiceManagers::manages)
                    .forEach(unit -> byUnit.put(unit, new Delegation(retired, 0)));
        }
    }

    Optional<OriginCgroup> originOf(String unit) {
        var delegation = byUnit.get(unit);
        return delegation == null ? Optional.empty() : Optional.of(delegation.origin);
    }

    boolean anyOf(Path place) {
        for (var delegation : byUnit.values()) {
            if (delegation.origin.cgroup.startsWith(place)) {
                return true;
            }
        }
        return false;
    }

    private synchronized void add(String unit, Delegation delegation) {
        byUnit.put(unit, delegation);
        delegation.origin.changed();
        try {
            Files.write(directory.resolve(unit), new byte[0]);
        } catch (IOException e) {
            log.warn("Cannot record a unit, so the next guard would not stop it", "unit", unit, "error", e);
        }
    }

    private synchronized void remove(String unit, Delegation delegation) throws IOException {
        if (delegation.equals(byUnit.get(unit))) {
            Files.deleteIfExists(directory.resolve(unit));
            byUnit.remove(unit);
            delegation.origin.removeProblem(unit);
            delegation.origin.changed();
        }
    }

    /// Determines whether the request has started the unit. Called by one thread.
    void examine(String unit, OriginCgroup origin, int client, ManagerRequest request) {
        var key = unit + " " + client;
        if (isUsedUp(client, request)) {
            return;
        }
        if (pending.size() >= MAX_PENDING) {
            unknown(unit, origin, "too many units start at once");
        } else if (pending.add(key)) {
            origin.examine(() -> {
                try {
                    attribute(unit, origin, client, request);
                } catch (IOException e) {
                    unknown(unit, origin, e.toString());
                } finally {
                    pending.remove(key);
                }
            }, worker, error -> unknown(unit, origin, error.toString()));
        }
    }

    private boolean isUsedUp(int client, ManagerRequest request) {
        for (var delegation : byUnit.values()) {
            if (delegation.client == client) {
                return request.startsOnlyOne();
            }
        }
        return false;
    }

    private void unknown(String unit, OriginCgroup origin, String why) {
        log.warn("Cannot determine whether a resource started a unit", "cgroup", origin.cgroup, "unit", unit,
                "error", why);
        origin.addProblem("", "may run a service outside the lease; see the node's log, then restart the resource");
    }

    private void attribute(String unit, OriginCgroup origin, int client, ManagerRequest request) throws IOException {
        if (isUsedUp(client, request)) {
            return;
        }
        var described = managers.describe(unit);
        boolean covered = slice.equals(Optional.of(described.slice()));
        boolean requested = switch (request.client()) {
            case SYSTEMD_RUN -> described.isTransient() && request.runs(described.command());
            // Stopping a one-shot unit could undo configuration of the host, such as its firewall.
            case SYSTEMCTL -> !covered && !described.isOneShot() && described.names().stream().anyMatch(request::names);
            case DOCKER, COMPOSE -> managers.container(unit).filter(request::names).isPresent();
            case MACHINECTL, AT -> false;
        };
        if (!requested) {
            return;
        }
        add(unit, new Delegation(origin, client));
        found.accept(unit);
        // Podman runs the health checks of its containers through timers.
        if (!covered && !request.setsTimer() && !origin.is(EscapePolicy.Kind.WITH_STOP_ACTION)) {
            var problem = request.problem(unit);
            log.warn("Resource escaped containment", "cgroup", origin.cgroup, "problem", problem);
            origin.addProblem(unit, problem);
            origin.enforce(problem);
        }
        review(unit);
    }

    /// Stops the units of killed origins.
    ///
    /// @return whether there are any
    boolean stopKilled() {
        boolean any = false;
        for (var entry : byUnit.entrySet()) {
            if (entry.getValue().stopping || entry.getValue().origin.killed) {
                review(entry.getKey());
                any = true;
            }
        }
        return any;
    }

    void reviewAll() {
        byUnit.keySet().forEach(this::review);
    }

    /// Stops the unit if its origin was killed, and forgets it once it is inactive.
    void review(String unit) {
        var delegation = byUnit.get(unit);
        if (delegation == null) {
            return;
        }
        if (delegation.origin.killed) {
            // The next check or stop command revives the origin, but not this unit.
            delegation.stopping = true;
        }
        if (delegation.busy.compareAndSet(false, true)) {
            worker.execute(() -> review(unit, delegation));
        }
    }

    private void review(String unit, Delegation delegation) {
        try {
            boolean active = delegation.stopping || managers.isActive(unit);
            // The origin may have been killed during that query.
            if (delegation.stopping || delegation.origin.killed) {
                managers.stop(unit);
                active = managers.isActive(unit);
            }
            if (!active) {
                remove(unit, delegation);
            }
        } catch (IOException e) {
            if (!delegation.warned) {
                log.warn("Cannot query or stop a unit, will retry", "unit", unit, "error", e.getMessage());
            }
            delegation.warned = true;
        } finally {
            delegation.busy.set(false);
        }
    }
}
