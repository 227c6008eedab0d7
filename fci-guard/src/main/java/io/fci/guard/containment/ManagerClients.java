package io.fci.guard.containment;

import io.fci.guard.linux.BootClock;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;

/// Finds the processes through which resources ask a manager to start something. Such a client may exit before its unit
/// starts, so it is remembered for a few seconds. Not thread-safe.
final class ManagerClients {
    /// The pids that are searched when a client is executed, and when a unit starts.
    private static final int NEWEST_PIDS = 16;
    private static final int RECENT_PIDS = 48;
    private static final long RETENTION_NANOS = 5_000_000_000L;
    /// Each holds a command line of at most 64 KiB.
    private static final int MAX_REMEMBERED = 32;
    private static final int MAX_SEEN = 256;

    private final ProcessMarkers markers;
    private final UntrackedWork untracked;
    private final List<Path> trees;
    private final Log log;
    private final LinkedHashMap<Integer, Client> remembered = new LinkedHashMap<>();
    /// Also the clients of the host.
    private final LinkedHashSet<Integer> seen = new LinkedHashSet<>();

    record Client(int pid, OriginCgroup origin, ManagerRequest request, long seenNanos) {}

    /// @param trees the cgroups that hold the processes of resources
    ManagerClients(ProcessMarkers markers, UntrackedWork untracked, List<Path> trees, Log log) {
        this.markers = markers;
        this.untracked = untracked;
        this.trees = trees;
        this.log = log;
    }

    /// @return how many clients, of resources or of the host, were not seen before
    int searchNewest() throws IOException {
        int last = ProcFiles.lastPid();
        int found = 0;
        for (int pid = last; pid > Math.max(0, last - NEWEST_PIDS); pid--) {
            if (inspect(pid, _ -> {}) && seen.add(pid)) {
                found++;
            }
        }
        while (seen.size() > MAX_SEEN) {
            seen.removeFirst();
        }
        return found;
    }

    /// Passes on the clients that run or have just run, possibly more than once.
    void forEach(Consumer<Client> action) throws IOException {
        long now = BootClock.now();
        // The client of a stopped resource must not claim the unit that the next start requests.
        remembered.values().removeIf(client -> now - client.seenNanos() > RETENTION_NANOS || client.origin().killed);
        remembered.values().forEach(action);
        // The client is nearly always among the newest processes.
        int last = ProcFiles.lastPid();
        for (int pid = last; pid > Math.max(0, last - RECENT_PIDS); pid--) {
            inspect(pid, action);
        }
        for (var tree : trees) {
            for (int pid : Cgroups.processesBelow(tree)) {
                if (pid > last || pid <= last - RECENT_PIDS) {
                    inspect(pid, action);
                }
            }
        }
    }

    /// @param action receives the process if it is a resource's client that may start a unit
    /// @return whether it is anybody's client
    private boolean inspect(int pid, Consumer<Client> action) throws IOException {
        var program = ManagerRequest.Client.named(ProcFiles.name(pid));
        if (program.isEmpty()) {
            return false;
        }
        var words = ProcFiles.arguments(pid);
        var match = markers.identify(pid);
        // The command line is empty until execve has completed.
        if (words.isEmpty() || words.getFirst().isEmpty() || isThread(pid)) {
            return false;
        }
        if (match.isPresent()) {
            var request = new ManagerRequest(program.get(), words.subList(1, words.size()), ProcFiles.link(pid, "cwd"));
            var client = new Client(pid, match.get().origin(), request, BootClock.now());
            var problem = request.untracked();
            if (problem.isPresent()) {
                report(client, problem.get());
            }
            if (request.mayStartAny() && !isExempt(client)) {
                remember(client);
                action.accept(client);
            }
        }
        return true;
    }

    /// Failing the resource would leave the work behind, on every node that tries it.
    private void report(Client client, String problem) throws IOException {
        var origin = client.origin();
        boolean covered = client.request().startsJobs()
                ? isExempt(client)
                : origin.is(EscapePolicy.Kind.WITH_STOP_ACTION);
        if (origin.policy.isPresent() && !covered
                && origin.addProblem(client.request().client().name(), problem)) {
            untracked.add(origin);
            log.warn("Resource escaped containment", "cgroup", origin.cgroup, "problem", problem);
        }
    }

    /// What checks, stop commands and fci-unit itself start is meant to outlive them.
    private static boolean isExempt(Client client) throws IOException {
        var origin = client.origin();
        if (!origin.is(EscapePolicy.Kind.UNIT) || client.request().client() != ManagerRequest.Client.SYSTEMCTL) {
            return origin.policy.isEmpty();
        }
        // One that has exited meanwhile may have been fci-unit's.
        return Cgroups.processes(origin.cgroup).contains(client.pid())
                || ProcFiles.read(client.pid(), "cmdline").isEmpty();
    }

    private void remember(Client client) {
        remembered.putLast(client.pid(), client);
        if (remembered.size() > MAX_REMEMBERED) {
            remembered.pollFirstEntry();
        }
    }

    private static boolean isThread(int pid) {
        var status = ProcFiles.read(pid, "status");
        return !status.isEmpty() && !status.contains("\nTgid:\t" + pid + "\n");
    }
}
