package io.fci.guard.host;

import io.fci.guard.containment.Containment;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A machine with privilege: cgroups, real addresses, and the kernel's gate before them where there is nftables.
///
/// @param processes the node's groups, in the cgroup that the launcher made and empties when the guard dies
/// @param daemon the sibling that the daemon lives in
/// @param undoing another one
public record KernelMachine(Processes processes, Processes daemon, Processes undoing, Addresses addresses,
        Tunnels tunnels, Gate gate, Optional<Freezers> freezers, List<String> concerns) implements Machine {
    /// Reaches the gate first: what an earlier guard left behind is unreachable from here on.
    ///
    /// @param units where the service manager runs the units of groups; empty: there are none
    /// @param leaseNanos the longest for which the gate will be held open at a time
    /// @param run where the launcher looks for what this guard put on the machine
    public static KernelMachine in(Path cgroup, Optional<Path> units, Path run, long leaseNanos, Log log)
            throws IOException {
        var netlink = RouteNetlink.open();
        var files = new AddressFiles(run, log);
        GateTables tables;
        try {
            var nft = NftCommand.find().orElseThrow(() -> new IOException("nft is not installed (package nftables)"));
            tables = new GateTables(nft, netlink, KernelAddresses.marked(netlink), GateTimes.upTo(leaseNanos),
                    log);
        } catch (IOException e) {
            return in(cgroup, units, run, files, netlink, log, Optional.empty(), new NoGate(),
                    List.of("no kernel gate: " + e.getMessage()
                            + "; if the guard hangs past its lease, the node answers"
                            + " on its virtual IPs until the kernel removes them, seconds later"));
        }
        return in(cgroup, units, run, files, netlink, log, Optional.of(tables), new KernelGate(tables, log),
                tables.concerns());
    }

    private static KernelMachine in(Path cgroup, Optional<Path> units, Path run, AddressFiles files,
            RouteNetlink netlink, Log log,
            Optional<GateTables> tables, Gate gate,
            List<String> concerns) throws IOException {
        var undoing = cgroup.resolveSibling(cgroup.getFileName() + ".undoing");
        var containment = Containment.start(cgroup, undoing, units, run, log);
        var all = new ArrayList<>(concerns);
        all.addAll(containment.concerns());
        var slices = units.map(UnitSlices::new);
        return new KernelMachine(new CgroupProcesses(cgroup, slices, Optional.of(containment)),
                new CgroupProcesses(cgroup.resolveSibling(cgroup.getFileName() + ".daemon")),
                new CgroupProcesses(undoing, Optional.empty(), Optional.of(containment)),
                new KernelAddresses(netlink, tables, files),
                new KernelTunnels(netlink, log), gate,
                Optional.of(new CgroupFreezers(cgroup, slices, containment, IoUring.ofKernel(log))), List.copyOf(all));
    }
}
