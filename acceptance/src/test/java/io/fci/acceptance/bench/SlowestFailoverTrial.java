package io.fci.acceptance.bench;

import io.fci.acceptance.bench.Results.Cell;
import io.fci.acceptance.bench.Targets.Limit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/// Crashes the node that is both owner and Raft leader, again and again in one cluster.
final class SlowestFailoverTrial implements Trial {
    private static final String LEADER_LOST = "repeated crashes, owner leads";
    private static final String FOLLOWER_LOST = "repeated crashes, leadership had moved";
    private static final double LEASE_WAIT_MILLIS = PROFILE.acceptorWaitNanos() / 1e6;
    private static final int EXPLANATION_LINES = 3;

    private final int crashes;
    private final Duration rest;

    SlowestFailoverTrial(Options options) {
        crashes = options.number("--crashes", 100);
        rest = options.seconds("--rest", 1);
    }

    @Override
    public List<String> cases() {
        return List.of("slowest");
    }

    @Override
    public void run(List<String> wanted, List<Build> builds, Results results) {
        builds.forEach(build -> FciCluster.with(build, PROFILE.name(),
                cluster -> crashRepeatedly(FciContestant.create(cluster), build.subject(FCI), results)));
    }

    private void crashRepeatedly(FciContestant fci, String subject, Results results) {
        int leaderCrashes = 0;
        for (int round = 1; leaderCrashes < crashes; round++) {
            if (round > 2 * crashes + 2) {
                throw new AssertionError("the owner led in only " + leaderCrashes + " of " + (round - 1) + " crashes");
            }
            if (crash(fci, round, subject, results)) {
                leaderCrashes++;
            }
        }
    }

    /// Returns whether the owner still led when it crashed. If not, the sample goes into a row of its own.
    private boolean crash(FciContestant fci, int round, String subject, Results results) {
        var cluster = fci.cluster();
        fci.settle();
        Machine.pass(rest);
        fci.place(true);
        long term = cluster.term(Service.GROUP);
        var led = new AtomicBoolean();
        var outage = Outage.of(fci.testbed(), owner -> {
            led.set(cluster.leader().equals(owner));
            fci.testbed().crash(owner);
        }).requireOneOwner();
        outage.addTo(results, led.get() ? LEADER_LOST : FOLLOWER_LOST, subject);
        // The node starts while the command below runs, which shortens the round.
        fci.testbed().boot(outage.from());
        var explanation = cluster.command(FciCluster.PATIENCE, fci.testbed().plan().others(outage.from()), "explain",
                Service.GROUP).out();
        System.err.printf("crash %d, of %s: %s ms, %d election(s)%n%s%n", round, outage.from(),
                Samples.figure(outage.millis()), cluster.term(Service.GROUP) - term,
                explanation.lines().filter(line -> !line.isBlank()).limit(EXPLANATION_LINES).map(line -> "    " + line)
                        .collect(Collectors.joining("\n")));
        return led.get();
    }

    @Override
    public void addTargets(Targets targets, String subject) {
        targets.worst("slowest crash of an owner that leads, ms, against the lease wait",
                new Cell(Outage.measure(LEADER_LOST), subject), LEASE_WAIT_MILLIS, Limit.atMost(1.4));
    }

    @Override
    public String method() {
        return "Repeated crashes: one cluster. The crashed node restarts, catches up and rests for " + rest.toSeconds()
                + " s; then the service moves to the leader.";
    }
}
