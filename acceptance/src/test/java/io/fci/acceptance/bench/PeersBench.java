package io.fci.acceptance.bench;

import io.fci.acceptance.bench.Results.Cell;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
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
    private static final String ADDRESS_ONLY = ", address only";
    private static final String LATER_MOVE = "later move";
    private static final String HOST_LOST = "host lost";
    private static final String LEADER_LOST = "host lost, owner leads";
    private static final String RELEASE = "earlier release, lan";

    private final Results results = new Results();
    private final Results profile = new Results();
    private final List<String> systems;
    private final List<String> cases;
    private final Optional<String> release;
    private final int runs;
    private final int moves;
    private final Idle idle;

    PeersBench(Options options) {
        systems = options.someOf("--only", "fci", "fci-vm", "fci-lan", "fci-fast", "release", "keepalived",
                "pacemaker");
        release = options.value("--release");
        if (release.isEmpty() && systems.contains("release") && options.value("--only").isPresent()) {
            throw new IllegalArgumentException("--only release needs --release DIST");
        }
        cases = options.someOf("--case", "start", "idle", "move", "move-address", "killed", "host-lost");
        runs = options.number("--runs", 10);
        moves = options.number("--moves", 5);
        idle = new Idle(options.seconds("--settle", 60), options.seconds("--seconds", 10));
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
                .flatMap(peer -> Stream.of("FCI vm", "FCI lan", "FCI fast").map(fci -> new Results.Ratio(fci, peer)))
                .toList()));
        System.out.println(targets().table());
        if (!profile.subjects().isEmpty()) {
            System.out.println(profile.table(List.of()));
        }
        System.out.printf(
                """
                        %s
                        Two owners: after that, the old server still answered a call sent to its machine's hardware address.
                        %s advertises every 0.1 s and moves only the address. FCI and Pacemaker also stop and start the server.
                        Address only: FCI moves just the address, and the server runs on every node.
                        %s has a token of 0.5 s and no fencing. Of killed processes only FCI's are started again, as by its unit.
                        %s
                        """,
                Outage.METHOD, Machine.version("keepalived"), Machine.version("pacemakerd"), idle.method());
    }

    private Targets targets() {
        var targets = new Targets(results);
        var lost = Outage.measure(HOST_LOST);
        targets.ratioAtMost("FCI fast: host lost, ms, against keepalived", new Cell(lost, "FCI fast"),
                new Cell(lost, KEEPALIVED), 0.9);
        targets.ratioAtMost("FCI fast: host lost while the owner leads, ms, against keepalived",
                new Cell(Outage.measure(LEADER_LOST), "FCI fast"), new Cell(lost, KEEPALIVED), 0.9);
        var lan = new Cell(lost, "FCI lan");
        targets.ratioAtMost("FCI lan: host lost, ms, against the earlier release", lan, new Cell(lost, RELEASE), 1.0);
        targets.ratioAtMost("FCI vm: host lost, ms, against lan", new Cell(lost, "FCI vm"), lan, 1.6);
        targets.ratioAtMost("FCI vm: host lost while the owner leads, ms, against lan while it does not",
                new Cell(Outage.measure(LEADER_LOST), "FCI vm"), lan, 1.6);
        var move = Outage.measure(LATER_MOVE);
        for (var fci : List.of("FCI vm", "FCI lan", "FCI fast")) {
            targets.ratioAtMost(fci + ": later move of an address alone, ms, against keepalived",
                    new Cell(move, fci + ADDRESS_ONLY), new Cell(move, KEEPALIVED), 1.0);
            targets.ratioAtMost(fci + ": later move with a process, ms, against keepalived", new Cell(move, fci),
                    new Cell(move, KEEPALIVED), 1.3);
        }
        targets.ratioAtMost("FCI vm: idle CPU, %, against Pacemaker", new Cell(Idle.CPU, "FCI vm"),
                new Cell(Idle.CPU, PACEMAKER), 1.5);
        targets.atMost("FCI vm: " + Idle.WAKE_UPS, new Cell(Idle.WAKE_UPS, "FCI vm"), 200);
        targets.atMost("FCI vm: " + Idle.RSS, new Cell(Idle.RSS, "FCI vm"), 230);
        return targets;
    }

    private void round(List<String> wanted) {
        boolean withProcess = !wanted.equals(List.of("move-address"));
        for (var times : List.of("vm", "lan", "fast")) {
            if (systems.contains("fci") || systems.contains("fci-" + times)) {
                if (withProcess) {
                    Testbed.withFci(3, times, testbed -> fci("FCI " + times, testbed, wanted));
                }
                if (wanted.contains("move-address")) {
                    Testbed.withFci(3, times, testbed -> moveAddress("FCI " + times + ADDRESS_ONLY, testbed));
                }
            }
        }
        if (systems.contains("release") && release.isPresent() && withProcess) {
            Testbed.withFci(3, List.of("--profile", "lan", "--dist", release.get()),
                    testbed -> fci(RELEASE, testbed, wanted));
        }
        if (systems.contains("keepalived")) {
            // Every move of keepalived is that of an address alone.
            var own = wanted.stream().map(name -> name.equals("move-address") ? "move" : name).toList();
            Testbed.withPeer("keepalived", testbed -> turn(KEEPALIVED, new Keepalived(testbed), own));
        }
        if (systems.contains("pacemaker") && withProcess) {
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

    private void moveAddress(String subject, Testbed testbed) {
        try (var cluster = new FciCluster(testbed)) {
            turn(subject, FciContestant.createAddressOnly(cluster), List.of("move"));
        }
    }

    private void turn(String subject, Contestant contestant, List<String> wanted) {
        var testbed = contestant.testbed();
        for (int move = 0; wanted.contains("move") && move < moves; move++) {
            contestant.settle();
            outage(contestant, contestant::moveFrom).addTo(results,
                    move == 0 ? "first move after a start" : LATER_MOVE, subject);
        }
        if (wanted.contains("idle")) {
            contestant.settle();
            idle.measure(testbed, results, subject);
            if (contestant instanceof FciContestant) {
                idle.profile(testbed, results, profile, subject);
            }
        }
        if (wanted.contains("host-lost")) {
            var lost = loseHost(subject, contestant, false);
            if (contestant instanceof FciContestant) {
                testbed.boot(lost);
                lost = loseHost(subject, contestant, true);
            }
            if (wanted.contains("killed")) {
                testbed.boot(lost);
            }
        }
        if (wanted.contains("killed")) {
            fault(contestant, PeersBench::killSoftware).addTo(results, "cluster processes killed", subject);
        }
    }

    /// Crashes the owner, and returns it. The loss of an FCI owner that leads also costs an election, so it is a measure
    /// of its own. Leadership may move after the setup, so the sample goes by who led just before the crash.
    private String loseHost(String subject, Contestant contestant, boolean ownerLeads) {
        var led = new AtomicBoolean();
        contestant.settle();
        Machine.pass(AFTER_A_START);
        if (contestant instanceof FciContestant fci) {
            fci.place(ownerLeads);
        }
        var outage = outage(contestant, owner -> {
            led.set(contestant instanceof FciContestant fci && fci.cluster().leader().equals(owner));
            contestant.testbed().crash(owner);
        });
        outage.addTo(results, led.get() ? LEADER_LOST : HOST_LOST, subject);
        return outage.from();
    }

    private static Outage fault(Contestant contestant, Consumer<String> fault) {
        contestant.settle();
        Machine.pass(AFTER_A_START);
        return outage(contestant, fault);
    }

    private static Outage outage(Contestant contestant, Consumer<String> action) {
        var outage = Outage.of(contestant.testbed(), action);
        return contestant instanceof FciContestant ? outage.requireOneOwner() : outage;
    }

    /// All are stopped first, so that none of them sees another one die and tidies up. One that has ended meanwhile needs no signal.
    private static void killSoftware(String node) {
        var pids = new Usage(node).processes().stream().map(String::valueOf).collect(Collectors.joining(" "));
        Machine.run("bash", "-c", "for signal in STOP KILL; do for pid in " + pids
                + "; do kill -$signal $pid || [ ! -e /proc/$pid ] || exit 1; done; done");
    }
}
