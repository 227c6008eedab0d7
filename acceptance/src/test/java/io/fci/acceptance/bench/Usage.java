package io.fci.acceptance.bench;

import io.fci.acceptance.Places;

/// What the cluster software on one node uses, by the kernel's accounts.
record Usage(String node) {
    /// By cgroups, so that programs count which have ended since.
    double processorMillis() {
        return Places.ofSoftware(node).stream()
                .mapToLong(cgroup -> Machine.number(Machine.read(cgroup.resolve("cpu.stat")), "usage_usec")).sum()
                / 1e3;
    }
}
