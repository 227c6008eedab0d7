package io.fci.acceptance.bench;

import io.fci.acceptance.bench.Results.Cell;
import io.fci.acceptance.bench.Targets.Limit;
import java.time.Duration;
import java.util.List;

/// Host losses with many silent connections: how many are reset, and how much longer a new client waits.
final class WaitingClientsTrial implements Trial {
    private static final String OUTAGE_CASE = "connections";
    private static final String WITH = "host lost with waiting clients";
    private static final String WITHOUT = "host lost without waiting clients";
    private static final Duration RESET_LIMIT = Duration.ofSeconds(5);
    static final String RESET = "waiting clients reset within " + RESET_LIMIT.toSeconds() + " s";

    private final int clients;
    private final int runs;
    private final Duration rest;

    WaitingClientsTrial(Options options) {
        clients = options.number("--clients", 50_000);
        runs = options.number("--runs", 6);
        rest = options.seconds("--rest", 5);
    }

    @Override
    public List<String> cases() {
        return List.of("resets", OUTAGE_CASE);
    }

    @Override
    public void run(List<String> wanted, List<Build> builds, Results results) {
        var counts = wanted.contains(OUTAGE_CASE) ? List.of(0, clients) : List.of(clients);
        builds.forEach(build -> FciCluster.with(build, PROFILE.name(), cluster -> {
            cluster.client.groups().create(Workload.instance(cluster.testbed.plan(), 0, Service.command())
                    .process(WaitingClients.server(clients)).toGroup());
            var fci = new FciContestant(cluster);
            fci.warmUp();
            for (int run = 0; run < runs; run++) {
                Turns.inRound(run, counts).forEach(count -> turn(fci, count, build.subject(FCI), results));
            }
        }));
    }

    private void turn(FciContestant fci, int count, String subject, Results results) {
        var testbed = fci.testbed();
        fci.settle();
        fci.place(false);
        Service.await();
        try (var waiting = new WaitingClients(count)) {
            waiting.awaitConnected();
            Machine.pass(rest);
            waiting.countResetsAt(System.nanoTime());
            if (waiting.resets() > 0) {
                throw new AssertionError("clients were reset before the host was lost; is the machine busy?");
            }
            var outage = Outage.of(testbed, owner -> {
                waiting.countResetsAt(System.nanoTime() + RESET_LIMIT.toNanos());
                testbed.halt(owner);
            }).requireOneOwner();
            outage.addTo(results, count > 0 ? WITH : WITHOUT, subject);
            if (count > 0) {
                results.add(RESET, subject, waiting.resets());
            }
            waiting.end();
            testbed.rebootHalted(outage.from());
        }
    }

    @Override
    public void addTargets(Targets targets, String subject) {
        targets.worst("fewest " + RESET + ", against all", new Cell(RESET, subject), clients, Limit.atLeast(1));
        targets.ratio("host lost for a new client with " + clients + " connections, ms, against none",
                new Cell(Outage.measure(WITH), subject), new Cell(Outage.measure(WITHOUT), subject),
                Limit.atMost(1.15));
    }

    @Override
    public String method() {
        return ("Waiting clients: one cluster, in turns with and without %d silent connections that are %d s old."
                + " A lost host is cut off and frozen, and does not lead.").formatted(clients, rest.toSeconds());
    }
}
