package io.fci.acceptance.bench;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// FCI, keepalived and Pacemaker in turns: each run gives each of them a new lab, and does the same to it.
final class PeersBench implements Runnable {
    /// A node that has just started still takes processor time from its neighbours, which on machines of their own it would not.
    private static final Duration AFTER_A_START = Duration.ofSeconds(3);
    private static final String KEEPALIVED = "keepalived";
    private static final String PACEMAKER = "Pacemaker";

    private final Results results = new Results();
    private final Results profile = new Results();
    private final List<String> systems;
    private final List<String> cases;
    private final int runs;
    private final int moves;
    private final Idle idle;

    PeersBench(Options options) {
        systems = options.someOf("--only", "fci", "fci-lan", "fci-fast", "keepalived", "pacemaker");
        cases = options.someOf("--case", "start", "idle", "move", "killed", "host-lost");
        runs = options.number("--runs", 3);
        moves = options.number("--moves", 5);
        idle = new Idle(options.seconds("--settle", 30), options.seconds("--seconds", 10));
    }

    @Override
    public void run() {
        Service.install();
        // Idling takes long and is a mean already, so only the first run does it.
        round(cases);
        var repeated = cases.stream().filter(name -> !name.equals("idle")).toList();
        for (int run = 1; run < runs && !repeated.isEmpty(); run++) {
            round(repeated);
        }
        System.out.println(results.table(Stream.of(KEEPALIVED, PACEMAKER)
                .flatMap(peer -> Stream.of("FCI lan", "FCI fast").map(fci -> new Results.Ratio(fci, peer))).toList()));
        if (!profile.subjects().isEmpty()) {
            System.out.println(profile.table(List.of()));
        }
        System.out.printf(
                """
                        %s
                        Two owners: after that, the old server still answered a call sent to its machine's hardware address.
                        %s advertises every 0.1 s and moves only the address. FCI and Pacemaker also stop and start the server.
                        %s has a token of 0.5 s and no fencing. Of killed processes only FCI's are started again, as by its unit.
                        %s
                        """,
                Outage.METHOD, Machine.version("keepalived"), Machine.version("pacemakerd"), idle.method());
    }

    private void round(List<String> wanted) {
        for (var times : List.of("lan", "fast")) {
            if (systems.contains("fci") || systems.contains("fci-" + times)) {
                Testbed.withFci(3, times, testbed -> fci("FCI " + times, testbed, wanted));
            }
        }
        if (systems.contains("keepalived")) {
            Testbed.withPeer("keepalived", testbed -> turn(KEEPALIVED, new Keepalived(testbed), wanted));
        }
        if (systems.contains("pacemaker")) {
            Testbed.withPeer("pacemaker", testbed -> turn(PACEMAKER, new Pacemaker(testbed), wanted));
        }
    }

    private void fci(String subject, Testbed testbed, List<String> wanted) {
        try (var cluster = new FciCluster(testbed)) {
            var contestant = FciContestant.create(cluster);
            if (wanted.contains("start")) {
                results.add("`three-nodes up`, ms", subject, testbed.startup().toNanos() / 1e6);
                contestant.settle();
                IntStream.range(0, 3).forEach(
                        _ -> results.add("`fci status` right after the start, ms", subject, cluster.statusMillis()));
                Machine.pass(AFTER_A_START);
                IntStream.range(0, 5).forEach(_ -> results.add("`fci status`, ms", subject, cluster.statusMillis()));
            }
            turn(subject, contestant, wanted);
        }
    }

    private void turn(String subject, Contestant contestant, List<String> wanted) {
        var testbed = contestant.testbed();
        for (int move = 0; wanted.contains("move") && move < moves; move++) {
            contestant.settle();
            Outage.of(testbed, contestant::moveFrom).addTo(results,
                    move == 0 ? "first move after a start" : "later move", subject);
        }
        if (wanted.contains("idle")) {
            contestant.settle();
            idle.measure(testbed, results, subject);
            if (contestant instanceof FciContestant) {
                idle.profile(testbed, profile, subject);
            }
        }
        if (wanted.contains("host-lost")) {
            var outage = fault(contestant, testbed::crash);
            outage.addTo(results, "host lost", subject);
            if (wanted.contains("killed")) {
                testbed.boot(outage.from());
            }
        }
        if (wanted.contains("killed")) {
            fault(contestant, PeersBench::killSoftware).addTo(results, "cluster processes killed", subject);
        }
    }

    private static Outage fault(Contestant contestant, Consumer<String> fault) {
        contestant.settle();
        Machine.pass(AFTER_A_START);
        return Outage.of(contestant.testbed(), fault);
    }

    /// All are stopped first, so that none of them sees another one die and tidies up. One that has ended meanwhile needs no signal.
    private static void killSoftware(String node) {
        var pids = new Usage(node).processes().stream().map(String::valueOf).collect(Collectors.joining(" "));
        Machine.run("bash", "-c", "for signal in STOP KILL; do for pid in " + pids
                + "; do kill -$signal $pid || [ ! -e /proc/$pid ] || exit 1; done; done");
    }
}
