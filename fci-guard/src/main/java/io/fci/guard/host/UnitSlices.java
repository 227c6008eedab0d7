package io.fci.guard.host;

import io.fci.guard.containment.Cgroups;
import io.fci.guard.containment.GroupSlices;
import io.fci.guard.containment.ProcFiles;
import io.fci.guard.linux.Child;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntPredicate;

/// Kills processes in `fci.slice` and in the slices of groups inside it. The freezer of `fci.slice` itself belongs to
/// the launcher. No method waits.
///
/// @param manager the pid of systemd
record UnitSlices(GroupSlices slices, int manager) {
    private static final int KILL = 9;

    /// @param parent the cgroup of `fci.slice`
    UnitSlices(Path parent) {
        this(new GroupSlices(parent), 1);
    }

    Path parent() {
        return slices.parent();
    }

    Path of(Path group) {
        return slices.of(group);
    }

    Path freezerOf(Path slice) {
        return slices.freezerOf(slice);
    }

    /// The slices stay frozen, because systemd may be about to start a unit that was requested earlier.
    void killAll() throws IOException {
        Cgroups.kill(parent());
        try {
            for (var slice : slices.all()) {
                Cgroups.setFrozen(freezerOf(slice), true);
            }
        } finally {
            Cgroups.kill(parent());
        }
    }

    /// Such as a container with `--cgroup-parent=fci.slice`, or a unit of an earlier release.
    void killUngrouped() throws IOException {
        for (var child : Cgroups.children(parent())) {
            if (GroupSlices.groupOf(child).isEmpty()) {
                Cgroups.kill(child);
            }
        }
        for (int pid : Cgroups.processes(parent())) {
            killIf(pid, _ -> ProcFiles.read(pid, "cgroup").contains("/" + parent().getFileName() + "\n"));
        }
    }

    /// Newer systemd spawns commands straight into their cgroup, and waits uninterruptibly until they call `exec`.
    /// Older systemd does not wait, and its commands simply run after the thaw.
    void killAwaitedChildren(Path slice) throws IOException {
        var waiting = ProcFiles.stat(manager).filter(stat -> stat.state() == 'D');
        if (waiting.isEmpty()) {
            return;
        }
        // A daemon that has forked into the background differs only by its name.
        IntPredicate awaited = pid -> ProcFiles.stat(pid).filter(stat -> stat.parent() == manager
                && !stat.hasExecuted() && stat.name().equals(waiting.get().name())).isPresent();
        for (int pid : Cgroups.processesBelow(slice)) {
            killIf(pid, awaited);
        }
    }

    /// Tests again once it holds the process, because the pid may have been reused.
    private static void killIf(int pid, IntPredicate condition) throws IOException {
        if (pid == 0 || !condition.test(pid)) {
            return;
        }
        var held = Child.strange(pid);
        if (held.isPresent()) {
            try (var process = held.get()) {
                if (condition.test(pid)) {
                    process.signal(KILL);
                }
            }
        }
    }

    static RefusedException none() {
        return RefusedException.lacking(
                "cannot run systemd units: FCI is not running as fci.service, so it could not stop them in time",
                "service", "fci.service");
    }
}
