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
/// records who asked, and somebody else may have asked at the same time, so they are left running. Instead the
/// resource fails, and does not count as stopped while one is active. The only exception is [UnrecordedServices]. No
/// method blocks: the managers are called on worker threads.
final class DelegatedUnits {
    /// Each holds a command line of at most 64 KiB.
    private static final int MAX_PENDING = 128;

    private final ServiceManagers managers;
    private final UnrecordedServices unrecorded;
    private final Path mount;
    private final Optional<String> slice;
    private final Executor worker;
    private final Log log;
    private final Map<String, Delegation> byUnit = new ConcurrentHashMap<>();
    /// The cgroups of the groups whose failover the Raft log blocks.
    private final Set<Path> recorded = ConcurrentHashMap.newKeySet();
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    private static final class Delegation {
        final OriginCgroup origin;
        final int client;
        final Path cgroup;
        /// Neither the kill at expiry nor a stop action ends it.
        final boolean uncovered;
        final AtomicBoolean busy = new AtomicBoolean();
        volatile boolean warned;

        Delegation(OriginCgroup origin, int client, Path cgroup, boolean uncovered) {
            this.origin = origin;
            this.client = client;
            this.cgroup = cgroup;
            this.uncovered = uncovered;
        }
    }

    /// @param units the slice that the lease covers
    DelegatedUnits(ServiceManagers managers, UnrecordedServices unrecorded, Path mount, Optional<Path> units,
            Executor worker, Log log) {
        this.managers = managers;
        this.unrecorded = unrecorded;
        this.mount = mount;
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

    synchronized void setRecorded(Path place, boolean isRecorded) {
        if (isRecorded && anyUncoveredOf(place) ? recorded.add(place) : recorded.remove(place)) {
            byUnit.forEach(this::updateUnrecorded);
        }
    }

    private synchronized void updateUnrecorded(String unit, Delegation delegation) {
        if (delegation.uncovered && recorded.stream().noneMatch(delegation.origin.cgroup::startsWith)) {
            unrecorded.add(unit, delegation.cgroup);
            // A concurrent end of the ownership either has seen the entry or has set this flag.
            if (delegation.origin.ownershipEnded) {
                unrecorded.stop(unit);
            }
        } else {
            unrecorded.remove(unit);
        }
    }

    /// Takes no lock.
    ///
    /// @return whether a stop may need to be repeated
    boolean stopUnrecorded() {
        boolean any = false;
        for (var entry : byUnit.entrySet()) {
            if (entry.getValue().origin.ownershipEnded && unrecorded.includes(entry.getKey())) {
                unrecorded.stop(entry.getKey());
                any = true;
            }
        }
        return any;
    }

    private synchronized void add(String unit, Delegation delegation) {
        byUnit.put(unit, delegation);
        updateUnrecorded(unit, delegation);
    }

    private synchronized boolean remove(String unit, Delegation delegation) {
        if (!byUnit.remove(unit, delegation)) {
            return false;
        }
        unrecorded.remove(unit);
        // The log is about to forget the group's service, and knows nothing of the next one.
        recorded.removeIf(place -> !anyUncoveredOf(place));
        return true;
    }

    /// The resource is gone without an orderly stop, for example after the loss of the lease.
    void forget(OriginCgroup origin) {
        byUnit.forEach((unit, delegation) -> {
            if (delegation.origin.equals(origin) && remove(unit, delegation) && !unrecorded.includes(unit)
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
        add(unit, new Delegation(origin, client, mount.resolve(described.slicePath()).resolve(unit), uncovered));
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
        boolean any = unrecorded.retry();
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
            if (!managers.isActive(unit) && remove(unit, delegation)) {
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
