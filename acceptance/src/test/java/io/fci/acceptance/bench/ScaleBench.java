package io.fci.acceptance.bench;

import io.fci.acceptance.bench.Results.Cell;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// How costs grow: the same trial at several sizes, with the ratio of each size to the one before it.
final class ScaleBench implements Runnable {
    /// Few, so that what grows with the nodes is not hidden.
    private static final int GROUPS_BESIDE_NODES = 10;

    private static final int FEW_APPLIED = 100;
    private static final int MANY_APPLIED = 1_000;
    private static final String RELEASE = ", earlier release";
    private static final String LONE_GROUP = "1 online";
    private static final String SIMULATOR = String.join(":", "ratis-server/target/test-classes",
            "ratis-server/target/classes", "fci-guard/target/classes", "proto/target/classes",
            "fci-core/target/classes", "fci-core/target/test-classes", "fci-copy/target/classes",
            "ratis-server/target/core-lib/*");

    private static final BiConsumer<Targets, String> NO_TARGETS = (_, _) -> {};

    private final List<String> parts;
    private final List<Integer> simulated;
    private final List<Integer> groups;
    private final int online;
    private final List<Integer> allOnline;
    private final List<Integer> nodes;
    private final Optional<String> release;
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
        release = options.value("--release");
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
            series(this::simulate, NO_TARGETS);
            System.out.println(
                    "Simulated idle nodes, up to five voters, profile lan. Datagrams are those of the guards; the log is a model.");
        }
        if (parts.contains("groups")) {
            real(shortTrial, ScaleBench::statusTarget,
                    groups.stream().map(n -> new ScaleTrial.Size(n + " groups", 3, n, Math.min(n, online))).toList());
            System.out.println("Three real nodes. At most " + online + " groups are online, the others offline.");
            System.out.println("The target is set for 10,000 groups.");
        }
        if (parts.contains("nodes")) {
            real(shortTrial, NO_TARGETS, nodes.stream()
                    .map(n -> new ScaleTrial.Size(n + " nodes", n, GROUPS_BESIDE_NODES, GROUPS_BESIDE_NODES))
                    .toList());
            System.out.println(
                    "Real nodes, of which a node file admits seven. " + GROUPS_BESIDE_NODES + " groups, all online.");
        }
        if (parts.contains("online")) {
            real(settledTrial, ScaleBench::onlineTargets,
                    allOnline.stream().flatMap(this::onlineSizes).toList());
            System.out.println("Three real nodes, all groups online. The targets are set for 600 groups.");
        }
        if (parts.contains("apply")) {
            series(results -> List.of(FEW_APPLIED, MANY_APPLIED).forEach(count -> ApplyTrial.run(count, results)),
                    ScaleBench::applyTargets);
            System.out.println("Each group is an address and a process. The command waits until all are online.");
        }
    }

    private static void statusTarget(Targets targets, String size) {
        targets.atMost(size + ": " + ScaleTrial.STATUS, new Cell(ScaleTrial.STATUS, size), 1_000);
    }

    private Stream<ScaleTrial.Size> onlineSizes(int count) {
        var name = count + " online";
        return Stream.concat(release.filter(_ -> count > 1).stream()
                .map(dist -> new ScaleTrial.Size(name + RELEASE, 3, count, count, Optional.of(dist))),
                Stream.of(new ScaleTrial.Size(name, 3, count, count)));
    }

    private static void applyTargets(Targets targets, String size) {
        if (size.equals(ApplyTrial.subject(MANY_APPLIED))) {
            targets.atMost(size + ": " + ApplyTrial.TOTAL, new Cell(ApplyTrial.TOTAL, size), 20);
            targets.ratioAtMost(size + ": " + ApplyTrial.PER_GROUP + ", against " + FEW_APPLIED,
                    new Cell(ApplyTrial.PER_GROUP, size),
                    new Cell(ApplyTrial.PER_GROUP, ApplyTrial.subject(FEW_APPLIED)), 1);
        }
    }

    private static void onlineTargets(Targets targets, String size) {
        if (size.endsWith(RELEASE) || size.equals(LONE_GROUP)) {
            return;
        }
        targets.ratioAtMost(size + ": host lost, last group for its client, ms, against the earlier release",
                new Cell(ScaleTrial.LAST_ANSWER, size), new Cell(ScaleTrial.LAST_ANSWER, size + RELEASE), 0.6);
        var urgent = Outage.measure(ScaleTrial.URGENT_GROUP);
        targets.ratioAtMost(size + ": host lost, highest priority, ms, against a lone group", new Cell(urgent, size),
                new Cell(urgent, LONE_GROUP), 1.25);
        targets.ratioAtMost(size + ": idle CPU, %, against an empty node", new Cell(Idle.CPU, size),
                new Cell(ScaleTrial.EMPTY_CPU, size), 2);
        targets.ratioAtMost(size + ": restart of a node, ms, against the earlier release",
                new Cell(ScaleTrial.RESTART, size), new Cell(ScaleTrial.RESTART, size + RELEASE), 1);
    }

    private void simulate(Results results) {
        var program = Stream.of(System.getProperty("java.home") + "/bin/java", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-Xmx1g", "-cp", SIMULATOR, "io.fci.sim.Growth");
        Machine.attempt(Stream.concat(program, simulated.stream().map(String::valueOf)).toList()).orFail().out().lines()
                .map(line -> line.split("\t"))
                .forEach(cells -> results.add(cells[1], cells[0] + " nodes", Double.parseDouble(cells[2])));
    }

    private void real(ScaleTrial trial, BiConsumer<Targets, String> targetsOfSize, List<ScaleTrial.Size> sizes) {
        series(results -> sizes.forEach(size -> trial.run(size, results)), targetsOfSize);
        System.out.println(trial.method());
    }

    /// The smaller sizes are printed even when the product fails at a larger one.
    private void series(Consumer<Results> round, BiConsumer<Targets, String> targetsOfSize) {
        var results = new Results();
        try {
            IntStream.range(0, runs).forEach(_ -> round.accept(results));
        } finally {
            var sizes = results.subjects();
            System.out.println(results.table(IntStream.range(1, sizes.size())
                    .mapToObj(i -> new Results.Ratio(sizes.get(i), sizes.get(i - 1))).toList()));
            var targets = new Targets(results);
            sizes.forEach(size -> targetsOfSize.accept(targets, size));
            System.out.println(targets.table());
        }
    }
}
