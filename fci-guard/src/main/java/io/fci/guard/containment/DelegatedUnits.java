package io.fci.guard.containment;

import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Services and containers that started right after a resource had asked a manager for them. Neither systemd nor Docker
/// records who asked, and somebody else may have asked at the same time, so they are never stopped or killed. Instead
/// the resource fails, and does not count as stopped while one is active. No method blocks: the managers are called on
/// worker threads.
final class DelegatedUnits {
    /// Each holds a command line of at most 64 KiB.
    private static final int MAX_PENDING = 128;

    private final ServiceManagers managers;
    private final Optional<String> slice;
    private final Executor worker;
    private final Log log;
    private final Map<String, Delegation> byUnit = new ConcurrentHashMap<>();
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    private static final class Delegation {
        final OriginCgroup origin;
        final int client;
        /// Neither the kill at expiry nor a stop action ends it.
        final boolean uncovered;
        final AtomicBoolean busy = new AtomicBoolean();
        volatile boolean warned;

        Delegation(OriginCgroup origin, int client, boolean uncovered) {
            this.origin = origin;
            this.client = client;
            this.uncovered = uncovered;
        }
    }

    /// @param units the slice that the lease covers
    DelegatedUnits(ServiceManagers managers, Optional<Path> units, Executor worker, Log log) {
        this.managers = managers;
        this.slice = units.map(Cgroups::name);
        this.worker = worker;
        this.log = log;
    }

    boolean includes(String unit) {
        return byUnit.containsKey(unit);
    }

    /// One of the units that resources in this place have asked for.
    Optional<String> anyOf(Path place) {
        for (var entry : byUnit.entrySet()) {
            if (entry.getValue().origin.cgroup.startsWith(place)) {
                return Optional.of(entry.getKey());
            }
        }
        return Optional.empty();
    }

    boolean anyUncoveredOf(Path place) {
        return byUnit.values().stream().anyMatch(each -> each.uncovered && each.origin.cgroup.startsWith(place));
    }

    /// The resource is gone without an orderly stop, for example after the loss of the lease.
    void forget(OriginCgroup origin) {
        byUnit.forEach((unit, delegation) -> {
            if (delegation.origin.equals(origin) && byUnit.remove(unit, delegation)
                    && !origin.is(EscapePolicy.Kind.WITH_STOP_ACTION)) {
                log.warn("A service that a killed resource asked for may still run", "cgroup", origin.cgroup, "hint",
                        "stop it with: " + ServiceManagers.stopCommand(unit));
            }
        });
    }

    /// Determines whether the request names the unit. Called by one thread.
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
        boolean ofGroup = slice.isPresent() && GroupSlices.groupOf(Path.of("/", described.slice())).isPresent();
        boolean covered = slice.equals(Optional.of(described.slice()));
        boolean requested = !ofGroup && switch (request.client()) {
            case SYSTEMD_RUN -> described.isTransient() && request.runs(described.command());
            // A one-shot unit configures the host, for example its firewall, and leaves no service.
            case SYSTEMCTL -> !covered && !described.isOneShot() && described.names().stream().anyMatch(request::names);
            case DOCKER, COMPOSE -> managers.container(unit).filter(request::names).isPresent();
            case MACHINECTL, AT -> false;
        };
        if (!requested) {
            return;
        }
        boolean uncovered = !covered && !origin.is(EscapePolicy.Kind.WITH_STOP_ACTION);
        byUnit.put(unit, new Delegation(origin, client, uncovered));
        if (uncovered) {
            var problem = request.problem(unit);
            log.warn("Resource escaped containment", "cgroup", origin.cgroup, "problem", problem);
            origin.addProblem(unit, problem);
            origin.enforce(problem);
        }
        review(unit);
    }

    /// Reviews the units for which a stop waits.
    ///
    /// @return whether there are any
    boolean reviewAwaited() {
        boolean any = false;
        for (var entry : byUnit.entrySet()) {
            if (entry.getValue().origin.killed) {
                review(entry.getKey());
                any = true;
            }
        }
        return any;
    }

    void reviewAll() {
        byUnit.keySet().forEach(this::review);
    }

    /// Forgets the unit if it is inactive.
    void review(String unit) {
        var delegation = byUnit.get(unit);
        if (delegation != null && delegation.busy.compareAndSet(false, true)) {
            worker.execute(() -> review(unit, delegation));
        }
    }

    private void review(String unit, Delegation delegation) {
        try {
            if (!managers.isActive(unit) && byUnit.remove(unit, delegation)) {
                delegation.origin.removeProblem(unit);
                delegation.origin.changed();
            }
        } catch (IOException e) {
            if (!delegation.warned) {
                log.warn("Cannot query a unit, will retry", "unit", unit, "error", e.getMessage());
            }
            delegation.warned = true;
        } finally {
            delegation.busy.set(false);
        }
    }
}
