package io.fci.acceptance.bench;

import io.fci.acceptance.Places;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/// What the cluster software on one node uses, by the kernel's accounts.
record Usage(String node) {
    /// The lab's own processes and the service, by the names of their scripts.
    private static final String BYSTANDER = ".*/(node-init|fci-node|bench-service\\.pl)";

    List<Long> processes() {
        var found = Places.ofSoftware(node).stream().flatMap(cgroup -> Places.processes(cgroup).stream())
                .filter(pid -> Places.commandLine(pid).stream().noneMatch(word -> word.matches(BYSTANDER))).toList();
        if (found.isEmpty()) {
            throw new AssertionError("no cluster software runs on " + node);
        }
        return found;
    }

    /// By cgroups, so that programs count which have ended since.
    double processorMillis() {
        return Places.ofSoftware(node).stream()
                .mapToLong(cgroup -> Machine.number(Machine.read(cgroup.resolve("cpu.stat")), "usage_usec")).sum()
                / 1e3;
    }

    long packetsSent() {
        var init = Machine.read(Testbed.home(node).resolve("init.pid")).strip();
        var counters = Machine.field(Machine.read(Path.of("/proc", init, "net/dev")), "eth0").orElseThrow();
        // Eight counters of what was received and the bytes sent come first.
        return Long.parseLong(counters.split("\\s+")[9]);
    }

    /// @param account Pss or Rss
    double megabytes(String account) {
        return processes().stream().mapToLong(pid -> kilobytes(pid, account)).sum() / 1024.0;
    }

    private static long kilobytes(long pid, String account) {
        try {
            return Machine.number(Machine.read(Path.of("/proc/" + pid + "/smaps_rollup")), account);
        } catch (UncheckedIOException e) {
            // A short-lived program may have ended since it was listed, and then has no command line either.
            if (String.join("", Places.commandLine(pid)).isEmpty()) {
                return 0;
            }
            throw e;
        }
    }
}
