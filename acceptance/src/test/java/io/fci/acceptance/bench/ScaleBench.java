package io.fci.acceptance.bench;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// How costs grow: the same trial at several sizes, with the ratio of each size to the one before it.
final class ScaleBench implements Runnable {
    /// Few, so that what grows with the nodes is not hidden.
    private static final int GROUPS_BESIDE_NODES = 10;

    private static final String SIMULATOR = String.join(":", "ratis-server/target/test-classes",
            "ratis-server/target/classes", "fci-guard/target/classes", "proto/target/classes",
            "fci-core/target/classes", "fci-core/target/test-classes", "fci-copy/target/classes",
            "ratis-server/target/core-lib/*");

    private final List<String> parts;
    private final List<Integer> simulated;
    private final List<Integer> groups;
    private final int online;
    private final List<Integer> allOnline;
    private final List<Integer> nodes;
    private final List<Integer> applied;
    private final List<Build> builds;
    private final int runs;
    private final ScaleTrial shortTrial;
    private final ScaleTrial settledTrial;

    ScaleBench(Options options) {
        parts = options.someOf("--only", "sim", "groups", "nodes", "online", "apply");
        simulated = options.numbers("--sim-nodes", 3, 8, 16, 32, 64);
        groups = options.numbers("--groups", 100, 1_000, 10_000);
        online = options.number("--online", 100);
        allOnline = options.numbers("--all-online", 1, 100, 600, 1_000);
        nodes = options.someOf("--nodes", "3", "5", "7").stream().map(Integer::valueOf).toList();
        applied = options.numbers("--apply", 100, 1_000);
        builds = Build.all(options);
        runs = options.number("--runs", 1);
        var window = options.seconds("--seconds", 3);
        var cases = options.someOf("--case", "idle", "write", "status", "failover");
        int failovers = options.number("--failovers", 10);
        shortTrial = new ScaleTrial(cases, new Idle(options.seconds("--settle", 5), window), window, failovers);
        // A node that has just started is still compiling, which would flatter the ratio to an empty node.
        // A minute spans whole periods of conflict checks (20 s) and announcements (30 s).
        settledTrial = new ScaleTrial(cases,
                new Idle(options.seconds("--settle", 30), options.seconds("--seconds", 60)), window, failovers);
    }

    @Override
    public void run() {
        Service.install();
        if (parts.contains("sim")) {
            series((results, _) -> simulate(results));
            System.out.println(
                    "Simulated idle nodes, up to five voters, profile lan. Datagrams are those of the guards; the log is a model.");
        }
        if (parts.contains("groups")) {
            real(shortTrial,
                    groups.stream().map(n -> new ScaleTrial.Size(n + " groups", 3, n, Math.min(n, online))).toList());
            System.out.println("Three real nodes. At most " + online + " groups are online, the others offline.");
        }
        if (parts.contains("nodes")) {
            real(shortTrial, nodes.stream()
                    .map(n -> new ScaleTrial.Size(n + " nodes", n, GROUPS_BESIDE_NODES, GROUPS_BESIDE_NODES))
                    .toList());
            System.out.println(
                    "Real nodes, of which a node file admits seven. " + GROUPS_BESIDE_NODES + " groups, all online.");
        }
        if (parts.contains("online")) {
            real(settledTrial, allOnline.stream().map(n -> new ScaleTrial.Size(n + " online", 3, n, n)).toList());
            System.out.println("Three real nodes, all groups online.");
        }
        if (parts.contains("apply")) {
            series((results, run) -> inTurns(run, applied, (build, count) -> ApplyTrial.run(build, count, results)));
            System.out.println("Each group is an address and a process. The command waits until all are online.");
        }
    }

    private void simulate(Results results) {
        var program = Stream.of(System.getProperty("java.home") + "/bin/java", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-Xmx1g", "-cp", SIMULATOR, "io.fci.sim.Growth");
        Machine.attempt(Stream.concat(program, simulated.stream().map(String::valueOf)).toList()).orFail().out().lines()
                .map(line -> line.split("\t"))
                .forEach(cells -> results.add(cells[1], cells[0] + " nodes", Double.parseDouble(cells[2])));
    }

    private void real(ScaleTrial trial, List<ScaleTrial.Size> sizes) {
        series((results, run) -> inTurns(run, sizes, (build, size) -> trial.run(build, size, results)));
        System.out.println(trial.method());
    }

    private <T> void inTurns(int run, List<T> sizes, BiConsumer<Build, T> trial) {
        for (int i = 0; i < sizes.size(); i++) {
            for (var build : Turns.inRound(run + i, builds)) {
                trial.accept(build, sizes.get(i));
            }
        }
    }

    /// The smaller sizes are printed even when the product fails at a larger one.
    private void series(ObjIntConsumer<Results> round) {
        var results = new Results();
        try {
            IntStream.range(0, runs).forEach(run -> round.accept(results, run));
        } finally {
            var sizes = results.subjects().stream().filter(subject -> !Build.isReleaseSubject(subject)).toList();
            System.out.println(results.table(IntStream.range(1, sizes.size())
                    .mapToObj(i -> new Results.Ratio(sizes.get(i), sizes.get(i - 1))).toList()));
            var targets = new Targets(results);
            targets.againstRelease(ScaleTrial::measuresFci, _ -> false);
            System.out.println(targets.table());
        }
    }
}
