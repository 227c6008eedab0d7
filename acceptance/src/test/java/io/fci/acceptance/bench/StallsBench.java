package io.fci.acceptance.bench;

import io.fci.acceptance.Places;
import io.fci.acceptance.Stall;
import io.fci.acceptance.bench.Results.Cell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// What pauses cost the clients of FCI, keepalived and Pacemaker, each at its default settings. One cluster of each
/// takes all its pauses, and settles in between.
final class StallsBench implements Runnable {
    private static final String FCI = "FCI";
    private static final String OUTAGE = "outage, ms";
    private static final String FIRST_ANSWER = "first answer after the pause, ms";
    private static final String KILLED = "killed processes";
    private static final String BROKEN = "broken connections";
    private static final String OVERLAP = "overlap, ms";
    private static final List<String> COLUMNS = List.of(OUTAGE, FIRST_ANSWER, KILLED, BROKEN, OVERLAP);
    /// A product may react only after the pause, when it notices the lost time.
    private static final Duration AFTERMATH = Duration.ofSeconds(1);
    private static final int LONGEST_SURVIVED_BY_OWNER_MILLIS = 500;
    private static final int LONGEST_SURVIVED_TOGETHER_MILLIS = 20_000;
    private static final double FIRST_ANSWER_TARGET_MILLIS = 2_000;

    private final Results results = new Results();
    private final List<String> systems;
    private final List<Pause> pauses;
    private final int runs;

    private record Pause(String what, int millis) {
        Stall of(Testbed testbed, String owner) {
            var plan = testbed.plan();
            var time = Duration.ofMillis(millis);
            return switch (what) {
                case "owner" -> Stall.machines(plan, List.of(owner), time);
                case "others" -> Stall.machines(plan, plan.others(owner), time);
                case "all" -> Stall.machines(plan, plan.nodes(), time);
                case "network" -> Stall.network(plan, plan.nodes(), time);
                case "disks" -> Stall.disks(plan.nodes().stream().map(Testbed::data).toList(), time);
                default -> throw new IllegalArgumentException("no case " + what);
            };
        }

        /// Whether FCI promises that it kills nothing.
        boolean isSurvivable() {
            return millis <= (what.equals("owner")
                    ? LONGEST_SURVIVED_BY_OWNER_MILLIS
                    : LONGEST_SURVIVED_TOGETHER_MILLIS);
        }

        String label() {
            return what + ", " + millis + " ms";
        }

        String measure(String column) {
            return label() + ": " + column;
        }
    }

    StallsBench(Options options) {
        systems = options.someOf("--only", "fci", "keepalived", "pacemaker");
        var cases = options.someOf("--case", "owner", "others", "all", "network", "disks");
        var lengths = options.numbers("--ms", 100, 500, 5_000, 20_000);
        pauses = cases.stream().flatMap(what -> lengths.stream().map(millis -> new Pause(what, millis))).toList();
        runs = options.number("--runs", 1);
    }

    @Override
    public void run() {
        Service.installWithSessions();
        if (systems.contains("fci")) {
            Testbed.withFci(3, List.of("--disks"), testbed -> {
                try (var cluster = new FciCluster(testbed)) {
                    measureAll(FCI, FciContestant.create(cluster));
                }
            });
        }
        if (systems.contains("keepalived")) {
            Testbed.withPeerAtDefaults("keepalived", testbed -> measureAll("keepalived", new Keepalived(testbed)));
        }
        if (systems.contains("pacemaker")) {
            Testbed.withPeerAtDefaults("pacemaker", testbed -> measureAll("Pacemaker", new Pacemaker(testbed)));
        }
        System.out.println(table());
        if (systems.contains("fci")) {
            System.out.println(targets());
        }
        System.out.println(
                """
                        A paused machine runs no process and answers no packet. Network: the switch drops the packets of all nodes.
                        Disks: the file systems with the cluster's own data are frozen; the service uses no disk.
                        Outage: the longest time without an answer, for a client that connects every 4 ms.
                        First answer: from the end of the pause until a connection that was opened after it is answered.
                        Killed processes: servers that were gone afterwards. Broken connections: of one that was idle meanwhile.
                        Overlap: for how long after the end of the pause more than one node had the address.""");
        if (systems.contains("keepalived")) {
            System.out
                    .println(Machine.version("keepalived") + " moves only the address; its servers run on every node.");
        }
        if (systems.contains("pacemaker")) {
            System.out.println(Machine.version("pacemakerd") + " has Corosync's default token, and no fencing.");
        }
    }

    private void measureAll(String subject, Contestant contestant) {
        contestant.settle();
        for (int run = 0; run < runs; run++) {
            pauses.forEach(pause -> measure(subject, contestant, pause));
        }
    }

    private void measure(String subject, Contestant contestant, Pause pause) {
        var testbed = contestant.testbed();
        var stall = pause.of(testbed, Service.await().node());
        var servers = servers(testbed);
        try (var connection = new Connection();
                var overlap = new AddressOverlap(testbed.nodes());
                var probe = new Probe()) {
            probe.awaitFirstAnswer();
            // The moment is random, so that it is not in step with anybody's heartbeat.
            Machine.pass(Duration.ofMillis(ThreadLocalRandom.current().nextInt(100)));
            long end = stall.run().end();
            results.add(pause.measure(FIRST_ANSWER), subject, probe.millisToFirstAnswerAfter(end));
            Machine.pass(AFTERMATH);
            contestant.settle();
            results.add(pause.measure(OUTAGE), subject, probe.longestGapMillis());
            results.add(pause.measure(OVERLAP), subject, overlap.millisAfter(end));
            results.add(pause.measure(BROKEN), subject, connection.works() ? 0 : 1);
            servers.removeAll(servers(testbed));
            results.add(pause.measure(KILLED), subject, servers.size());
        }
    }

    private static Set<Long> servers(Testbed testbed) {
        var servers = new LinkedHashSet<Long>();
        testbed.nodes().stream().flatMap(node -> Places.processes(Places.machineCgroup(node)).stream())
                .filter(pid -> Places.commandLine(pid).contains(Service.command()[1])).forEach(servers::add);
        return servers;
    }

    private String table() {
        var rows = new ArrayList<String>();
        rows.add("\n| pause | product | " + String.join(" | ", COLUMNS) + " |");
        rows.add("|---".repeat(2 + COLUMNS.size()) + "|");
        for (var pause : pauses) {
            for (var subject : results.subjects()) {
                var cells = COLUMNS.stream().map(column -> results.text(new Cell(pause.measure(column), subject)));
                rows.add("| " + String.join(" | ", Stream.concat(Stream.of(pause.label(), subject), cells).toList())
                        + " |");
            }
        }
        return String.join("\n", rows) + "\n";
    }

    /// By the worst sample, because one kill is an outage.
    private String targets() {
        var survivable = pauses.stream().filter(Pause::isSurvivable).toList();
        return "FCI kills nothing in those of these pauses that it must survive (owner: 500 ms; common: 20 s): "
                + verdict(survivable, KILLED, 0) + ".\nFCI answers a new connection within 2 s of a pause's end: "
                + verdict(pauses, FIRST_ANSWER, FIRST_ANSWER_TARGET_MILLIS) + ".\n";
    }

    private String verdict(List<Pause> measured, String column, double limit) {
        var missed = measured.stream()
                .filter(pause -> results.samples(new Cell(pause.measure(column), FCI)).orElseThrow().max() > limit)
                .map(Pause::label).toList();
        if (measured.isEmpty()) {
            return "not measured";
        }
        return missed.isEmpty() ? "met" : "**missed** for " + String.join("; ", missed);
    }
}
