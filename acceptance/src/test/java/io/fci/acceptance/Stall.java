package io.fci.acceptance;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Parts of a lab that stop at the same moment, each for an exact time. It writes none of FCI's freezers.
///
/// @param parts the arguments of `stall.py`
public record Stall(List<String> parts) {
    private static final Path PROGRAM = Path.of(System.getProperty("fci.root", "."),
            "acceptance/src/test/resources/lab/stall.py");

    /// In nanoseconds of the boot clock.
    public record Interval(long begin, long end) {}

    /// As a hypervisor does it: no process runs, and no packet is answered.
    public static Stall machines(Plan plan, List<String> nodes, Duration time) {
        return network(plan, nodes, time).and(processes(nodes, time));
    }

    /// The kernels go on receiving packets.
    public static Stall processes(List<String> nodes, Duration time) {
        return of("cgroup", time, nodes.stream().map(node -> Places.machineCgroup(node).toString()));
    }

    /// These nodes reach nobody, not even the client.
    public static Stall network(Plan plan, List<String> nodes, Duration time) {
        return of("port", time, nodes.stream().map(plan::port));
    }

    /// The switch takes these nodes' ports down, so their interfaces lose the carrier.
    public static Stall carriers(Plan plan, List<String> nodes, Duration time) {
        return of("link", time, nodes.stream().map(node -> "fci-sw," + plan.port(node)));
    }

    /// The nodes' own interfaces are set down, which also deletes their IPv6 addresses and their routes.
    public static Stall interfaces(List<String> nodes, Duration time) {
        return of("link", time, nodes.stream().map(node -> "fci-" + node + ",eth0"));
    }

    /// One node and the others do not reach each other. The client reaches all.
    public static Stall between(Plan plan, String node, List<String> others, Duration time) {
        var own = plan.port(node);
        return of("path", time,
                others.stream().map(plan::port).flatMap(other -> Stream.of(own + "," + other, other + "," + own)));
    }

    /// Writes to these file systems wait in the kernel.
    public static Stall disks(List<Path> mountPoints, Duration time) {
        return of("disk", time, mountPoints.stream().map(Path::toString));
    }

    private static Stall of(String kind, Duration time, Stream<String> targets) {
        return new Stall(targets.map(target -> kind + "," + time.toNanos() / 1e9 + "," + target).toList());
    }

    public Stall and(Stall other) {
        return new Stall(Stream.concat(parts.stream(), other.parts.stream()).toList());
    }

    /// Returns when the stall is over.
    public Interval run() {
        try (var running = start()) {
            return running.await();
        }
    }

    /// Returns when everything stands still.
    public Running start() {
        var command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/fci-sw", "nice", "-n", "-20",
                Tool.python(), PROGRAM.toString()));
        command.addAll(parts);
        var tool = Tool.start(command);
        return new Running(tool, Long.parseLong(tool.line()));
    }

    /// Closing it ends the stall early.
    public record Running(Tool tool, long begin) implements AutoCloseable {
        public Interval await() {
            return new Interval(begin, Long.parseLong(tool.line()));
        }

        /// Ends it early.
        public Interval end() {
            return new Interval(begin, Long.parseLong(tool.end().getLast()));
        }

        @Override
        public void close() {
            tool.end();
        }
    }
}
