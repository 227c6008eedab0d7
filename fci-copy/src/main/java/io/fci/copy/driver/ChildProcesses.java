package io.fci.copy.driver;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists a process's children from the kernel's own lists. [ProcessHandle#children] reads every process of the machine
/// instead, which would delay a switchover on a crowded host.
public final class ChildProcesses {
    private static final int MAX_READINGS = 8;

    private ChildProcesses() {}

    public static List<ProcessHandle> of(ProcessHandle parent) {
        // The kernel may skip a child if an earlier one exits during the reading. The next reading then differs.
        var previous = read(parent);
        for (int i = 1; i < MAX_READINGS && parent.isAlive(); i++) {
            var pids = read(parent);
            if (pids.isPresent() && pids.equals(previous)) {
                // The pid of a child may have been reused since.
                return pids.get().stream().flatMap(pid -> ProcessHandle.of(pid).stream())
                        .filter(child -> child.parent().equals(Optional.of(parent))).toList();
            }
            previous = pids;
        }
        return parent.isAlive() ? parent.children().toList() : List.of();
    }

    /// The process itself comes first.
    static List<ProcessHandle> withDescendants(ProcessHandle process) {
        var all = new ArrayList<>(List.of(process));
        for (int i = 0; i < all.size(); i++) {
            all.addAll(of(all.get(i)));
        }
        return all;
    }

    /// Empty if a thread has just exited, or the kernel was built without these lists.
    private static Optional<List<Long>> read(ProcessHandle parent) {
        var threads = new File("/proc/" + parent.pid() + "/task").listFiles();
        if (threads == null) {
            return Optional.empty();
        }
        var pids = new ArrayList<Long>();
        for (var thread : threads) {
            try {
                Stream.of(Files.readString(thread.toPath().resolve("children")).split(" ", 0))
                        .filter(pid -> !pid.isEmpty()).map(Long::valueOf).forEach(pids::add);
            } catch (IOException e) {
                return Optional.empty();
            }
        }
        return Optional.of(pids);
    }
}
