package io.fci.guard.host;

import io.fci.guard.containment.Cgroups;
import io.fci.guard.containment.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Reads the state of every thread in some cgroups and their descendants. A main thread can exit alone, so the state of
/// a process proves nothing.
record ThreadScan(List<Path> trees) {
    private static final int THREADS_PER_FREEZE_CHECK = 32;

    /// A pending SIGKILL is not enough, because a system call in progress can still take effect.
    boolean allExit() throws IOException {
        var listed = threads();
        for (int thread : listed) {
            if (thread == 0 || !ProcFiles.stat(thread).map(ProcFiles.Stat::exiting).orElseGet(() -> isGone(thread))) {
                return false;
            }
        }
        // A thread may have created another one before it exited.
        return listed.containsAll(threads());
    }

    boolean noneExits() throws IOException {
        for (var tree : trees) {
            if (!noneExits(tree)) {
                return false;
            }
        }
        return true;
    }

    /// A thread leaves the freezer before it exits, so a frozen leaf saves reading its threads. The state of any other
    /// cgroup is unreliable.
    private static boolean noneExits(Path cgroup) throws IOException {
        var children = Cgroups.children(cgroup);
        for (var child : children) {
            if (!noneExits(child)) {
                return false;
            }
        }
        var threads = Cgroups.threads(cgroup);
        for (int i = 0; i < threads.size(); i++) {
            if (i % THREADS_PER_FREEZE_CHECK == 0 && children.isEmpty() && Cgroups.isFrozen(cgroup)) {
                return true;
            }
            if (mayExit(threads.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// A main thread that has exited alone stays a zombie.
    private static boolean mayExit(int thread) {
        return ProcFiles.stat(thread).map(stat -> stat.exiting() && stat.state() != 'Z')
                .orElseGet(() -> !isGone(thread));
    }

    /// For an operator: a thread that is left, with the kernel function in which it waits.
    Optional<String> describeOne() throws IOException {
        return threads().stream().flatMap(thread -> ProcFiles.stat(thread).stream().map(stat -> {
            var function = ProcFiles.read(thread, "wchan").strip();
            return "task " + thread + " (" + stat.name() + ") is in state " + stat.state()
                    + (function.length() > 1 ? " in " + function : "");
        })).findFirst();
    }

    private static boolean isGone(int thread) {
        return thread != 0 && Files.notExists(Path.of("/proc/" + thread));
    }

    /// A thread outside this pid namespace is listed as 0.
    Set<Integer> threads() throws IOException {
        var threads = new LinkedHashSet<Integer>();
        for (var tree : trees) {
            collect(tree, threads);
        }
        return threads;
    }

    private static void collect(Path cgroup, Set<Integer> threads) throws IOException {
        threads.addAll(Cgroups.threads(cgroup));
        for (var child : Cgroups.children(cgroup)) {
            collect(child, threads);
        }
    }
}
