package io.fci.guard.containment;

import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Inotify;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Matches the units that systemd creates or starts with the clients that resources run. A client lives for only a few
/// milliseconds, so the search for it begins when it is executed, on a thread that takes no lock.
final class RequestWatch {
    private static final Path TRANSIENT = Path.of("/run/systemd/transient");
    private static final Path RUNNING = Path.of("/run/systemd/units");
    private static final String RUNNING_PREFIX = "invocation:";
    /// Docker's clients are missing because they live long enough to be found when the container starts.
    private static final List<String> PROGRAMS = List.of("systemctl", "systemd-run", "machinectl", "at");
    /// The kernel reports that a program is opened before the process has its name, and also if it is only read.
    private static final long SEARCH_NANOS = 50_000_000;
    private static final int SEARCH_INTERVAL_MILLIS = 1;
    private static final int MAX_STOPS = 256;

    private final ProcessMarkers markers;
    private final DelegatedUnits delegations;
    private final ManagerClients clients;
    private final Log log;
    /// When units and containers of the host last stopped. A resource may restart those.
    private final LinkedHashMap<String, Long> stops = new LinkedHashMap<>();
    /// Executions whose process has not been found yet.
    private int missing;
    private long searchUntil;

    /// @param trees the cgroups that hold the processes of resources
    RequestWatch(ProcessMarkers markers, DelegatedUnits delegations, UntrackedWork untracked, List<Path> trees,
            Log log) {
        this.markers = markers;
        this.delegations = delegations;
        this.clients = new ManagerClients(markers, untracked, trees, log);
        this.log = log;
    }

    /// Does nothing on a machine without systemd.
    void start() throws IOException {
        if (!Files.isDirectory(RUNNING)) {
            return;
        }
        var inotify = new Inotify();
        inotify.add(RUNNING, Inotify.CREATE | Inotify.MOVED_TO | Inotify.DELETE);
        inotify.add(Files.createDirectories(TRANSIENT), Inotify.CREATE);
        watchPrograms(inotify);
        Thread.ofPlatform().daemon().name("unit-watch").start(() -> run(inotify));
    }

    private void watchPrograms(Inotify inotify) {
        for (var program : PROGRAMS) {
            var file = Path.of("/usr/bin", program);
            try {
                inotify.add(Files.exists(file) ? file : Path.of("/bin", program), Inotify.OPEN | Inotify.ATTRIBUTES);
            } catch (SystemCallException e) {
                if (e.errno() != SystemCallException.ENOENT) {
                    log.warn("Cannot watch a program, so requests through it may go unnoticed", "program", program,
                            "error", e);
                }
            }
        }
    }

    private void run(Inotify inotify) {
        // Loading these classes later would take longer than a client lives.
        var warmUp = List.of(new Inotify.Event(0, Inotify.CREATE, "warm-up.service"));
        new ManagerRequest(ManagerRequest.Client.SYSTEMCTL, ProcFiles.arguments(1), ProcFiles.link(1, "cwd"))
                .mayStartAny();
        try {
            clients.searchNewest();
            findClients(started(warmUp));
            while (true) {
                var events = inotify.read();
                findExecuted(events, inotify);
                var units = started(events);
                if (!units.isEmpty() && !markers.isEmpty()) {
                    findClients(units);
                }
                inotify.descriptor().readable(missing > 0 ? SEARCH_INTERVAL_MILLIS : -1);
            }
        } catch (IOException e) {
            log.error("Services that resources start through systemd or Docker are no longer detected", "error", e);
        }
    }

    private void findExecuted(List<Inotify.Event> events, Inotify inotify) {
        long now = BootClock.now();
        for (var event : events) {
            if (event.is(Inotify.OPEN)) {
                missing++;
                searchUntil = now + SEARCH_NANOS;
            } else if (event.is(Inotify.ATTRIBUTES)) {
                // The link count changes when a package upgrade replaces the file.
                watchPrograms(inotify);
            }
        }
        try {
            boolean search = missing > 0 && now <= searchUntil && !markers.isEmpty();
            missing = search ? Math.max(0, missing - clients.searchNewest()) : 0;
        } catch (IOException e) {
            missing = 0;
            log.warn("Cannot determine whether a resource called systemd", "error", e);
        }
    }

    private Set<String> started(List<Inotify.Event> events) {
        var units = new LinkedHashSet<String>();
        for (var event : events) {
            var unit = event.name().startsWith(RUNNING_PREFIX)
                    ? event.name().substring(RUNNING_PREFIX.length())
                    : event.name();
            // The directory also holds temporary files and logging settings.
            if (unit.startsWith(".") || (unit.startsWith("log-") && unit.contains(":"))
                    || !ServiceManagers.manages(unit)
                    || SharedServices.includesUnit(unit)) {
                continue;
            }
            if (!event.is(Inotify.DELETE)) {
                units.add(unit);
            } else if (!delegations.includes(unit)) {
                stops.putLast(unit, BootClock.now());
                if (stops.size() > MAX_STOPS) {
                    stops.pollFirstEntry();
                }
            }
        }
        return units;
    }

    private void findClients(Set<String> units) {
        try {
            clients.forEach(client -> examine(client, units));
        } catch (IOException e) {
            log.warn("Cannot determine whether a resource started units", "units", units.toString(), "error", e);
        }
    }

    private void examine(ManagerClients.Client client, Set<String> units) {
        boolean installed = client.request().client() != ManagerRequest.Client.SYSTEMD_RUN;
        for (var unit : units) {
            if (client.request().mayStart(unit)
                    && !(installed && stops.getOrDefault(unit, 0L) > client.origin().createdNanos)) {
                delegations.examine(unit, client.origin(), client.pid(), client.request());
            }
        }
    }
}
