package io.fci.guard.containment;

import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Inotify;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// When systemd creates or starts a unit, finds the clients that resources run at that moment. A client exits a few
/// milliseconds later, so this has its own thread, which takes no lock.
final class RequestWatch {
    static final Path TRANSIENT = Path.of("/run/systemd/transient");
    private static final Path RUNNING = Path.of("/run/systemd/units");
    private static final String RUNNING_PREFIX = "invocation:";
    private static final int RECENT_PIDS = 48;
    private static final int MAX_STOPS = 256;

    private final Markers markers;
    private final Delegations delegations;
    private final List<Path> trees;
    private final Consumer<String> notes;
    /// When units of the host last stopped. A resource that merely restarts one does not become its owner.
    private final LinkedHashMap<String, Long> stops = new LinkedHashMap<>();

    /// @param trees the cgroups that hold the processes of resources
    RequestWatch(Markers markers, Delegations delegations, List<Path> trees, Consumer<String> notes) {
        this.markers = markers;
        this.delegations = delegations;
        this.trees = trees;
        this.notes = notes;
    }

    /// Does nothing on a machine without systemd.
    void start() throws IOException {
        if (!Files.isDirectory(RUNNING)) {
            return;
        }
        var inotify = new Inotify();
        inotify.add(RUNNING, Inotify.CREATE | Inotify.MOVED_TO | Inotify.DELETE);
        inotify.add(Files.createDirectories(TRANSIENT), Inotify.CREATE);
        Thread.ofPlatform().daemon().name("unit-watch").start(() -> run(inotify));
    }

    private void run(Inotify inotify) {
        // Loading these classes later would take longer than a client lives.
        var warmUp = List.of(new Inotify.Event(0, Inotify.CREATE, "warm-up.service"));
        new Request(Request.Client.SYSTEMCTL, Proc.arguments(1), Proc.link(1, "cwd")).mayStart("warm-up.service");
        try {
            findClients(started(warmUp));
            while (true) {
                var units = started(inotify.read());
                if (!units.isEmpty() && !markers.isEmpty()) {
                    findClients(units);
                }
                inotify.descriptor().readable(-1);
            }
        } catch (IOException e) {
            notes.accept("services that resources start through systemd or Docker are no longer detected: " + e);
        }
    }

    private Set<String> started(List<Inotify.Event> events) {
        var units = new LinkedHashSet<String>();
        for (var event : events) {
            var unit = event.name().startsWith(RUNNING_PREFIX)
                    ? event.name().substring(RUNNING_PREFIX.length())
                    : event.name();
            // The directory also holds temporary files and logging settings.
            if (unit.startsWith(".") || (unit.startsWith("log-") && unit.contains(":")) || !Managers.manages(unit)
                    || SharedServices.includesUnit(unit)) {
                continue;
            }
            if (!event.is(Inotify.DELETE)) {
                units.add(unit);
            } else if (delegations.originOf(unit).isEmpty()) {
                stops.putLast(unit, BootClock.now());
                if (stops.size() > MAX_STOPS) {
                    stops.pollFirstEntry();
                }
            }
        }
        return units;
    }

    private void findClients(Set<String> units) {
        var seen = new HashSet<Integer>();
        try {
            // The client is nearly always among the newest processes.
            int last = Proc.lastPid();
            for (int pid = last; pid > Math.max(0, last - RECENT_PIDS); pid--) {
                seen.add(pid);
                examine(pid, units);
            }
            var others = new ArrayList<Integer>();
            for (var tree : trees) {
                others.addAll(Cgroups.processesBelow(tree));
            }
            for (int pid : others) {
                if (seen.add(pid)) {
                    examine(pid, units);
                }
            }
        } catch (IOException e) {
            notes.accept("cannot tell whether a resource has started " + units + ": " + e);
        }
    }

    private void examine(int pid, Set<String> units) throws IOException {
        var client = Request.Client.named(Proc.name(pid));
        if (client.isEmpty()) {
            return;
        }
        var words = Proc.arguments(pid);
        var match = markers.identify(pid);
        if (match.isEmpty() || words.isEmpty() || isThread(pid)) {
            return;
        }
        var origin = match.get().origin();
        var request = new Request(client.get(), words.subList(1, words.size()), Proc.link(pid, "cwd"));
        boolean installed = client.get() == Request.Client.SYSTEMCTL;
        // Installed units that checks, stop commands and fci-unit itself start are meant to outlive them.
        if (installed && (origin.policy.isEmpty()
                || (origin.is(EscapePolicy.Kind.UNIT) && Cgroups.processes(origin.cgroup).contains(pid)))) {
            return;
        }
        for (var unit : units) {
            if (request.mayStart(unit) && !(installed && stops.getOrDefault(unit, 0L) > origin.createdNanos)) {
                delegations.examine(unit, origin, pid, request);
            }
        }
    }

    private static boolean isThread(int pid) {
        var status = Proc.read(pid, "status");
        return !status.isEmpty() && !status.contains("\nTgid:\t" + pid + "\n");
    }
}
