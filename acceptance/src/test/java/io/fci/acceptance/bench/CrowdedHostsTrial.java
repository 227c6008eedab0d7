package io.fci.acceptance.bench;

import io.fci.acceptance.Tool;
import io.fci.acceptance.bench.Results.Cell;
import io.fci.acceptance.bench.Targets.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Moves and host losses in one cluster, alternately with and without many processes that FCI does not manage.
final class CrowdedHostsTrial implements Trial {
    private static final String QUIET = "quiet hosts, ";
    private static final String CROWDED = "crowded hosts, ";
    private static final String MOVE = "move";
    private static final String HOST_LOST = "host lost";

    private final int processes;
    private final int runs;
    private final int moves;
    private final Duration rest;

    CrowdedHostsTrial(Options options) {
        processes = options.number("--processes", 3_000);
        runs = options.number("--runs", 6);
        moves = options.number("--moves", 5);
        rest = options.seconds("--rest", 5);
    }

    @Override
    public List<String> cases() {
        return List.of("crowded");
    }

    @Override
    public void run(List<String> wanted, List<Build> builds, Results results) {
        builds.forEach(build -> FciCluster.with(build, PROFILE.name(), cluster -> {
            var fci = FciContestant.create(cluster);
            fci.warmUp();
            for (int run = 0; run < runs; run++) {
                Turns.inRound(run, List.of(false, true))
                        .forEach(crowded -> turn(fci, crowded, build.subject(FCI), results));
            }
        }));
    }

    private void turn(FciContestant fci, boolean crowded, String subject, Results results) {
        var testbed = fci.testbed();
        var hosts = crowded ? CROWDED : QUIET;
        var crowds = new ArrayList<Tool>();
        fci.settle();
        try {
            if (crowded) {
                var program = Service.share("sleepers.py");
                testbed.nodes().forEach(node -> crowds.add(testbed.startOn(node, Tool.python(), program,
                        Integer.toString(processes))));
                crowds.forEach(Tool::line);
            }
            Machine.pass(rest);
            for (int move = 0; move < moves; move++) {
                fci.settle();
                Outage.of(testbed, fci::moveFrom).requireOneOwner().addTo(results, hosts + MOVE, subject);
            }
            fci.place(false);
            var outage = Outage.of(testbed, testbed::halt).requireOneOwner();
            outage.addTo(results, hosts + HOST_LOST, subject);
            crowds.forEach(Tool::end);
            testbed.rebootHalted(outage.from());
        } finally {
            crowds.forEach(Tool::close);
        }
    }

    @Override
    public void addTargets(Targets targets, String subject) {
        for (var event : List.of(MOVE, HOST_LOST)) {
            targets.ratio(event + " with " + processes + " other processes per host, ms, against quiet hosts",
                    new Cell(Outage.measure(CROWDED + event), subject),
                    new Cell(Outage.measure(QUIET + event), subject), Limit.atMost(1.15));
        }
    }

    @Override
    public String method() {
        return ("Crowded hosts: one cluster, in turns with and without %d sleeping processes per host that are %d s"
                + " old. A lost host is cut off and frozen, and does not lead.").formatted(processes, rest.toSeconds());
    }
}
