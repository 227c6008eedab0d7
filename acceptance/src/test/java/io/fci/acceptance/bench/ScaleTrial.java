package io.fci.acceptance.bench;

import io.fci.acceptance.Tool;
import io.fci.v1.GroupStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What is measured on a real cluster of one size.
///
/// @param writing for how long one client writes
/// @param failovers how many hosts crash, one after another
record ScaleTrial(List<String> cases, Idle idle, Duration writing, int failovers) {
    private static final String EMPTY_CPU = "empty node: % of a processor";
    private static final String STATUS = "`fci status`, ms";
    private static final String LAST_GROUP = "host lost, the last of its groups: outage by FCI's record, ms";
    private static final String LAST_ANSWER = "host lost, the last of its groups: outage for its client, ms";
    private static final String URGENT_GROUP = "host lost, the group with the highest priority";
    private static final String LOST_GROUPS = "host lost: groups on it";
    private static final String FLOOR = "host lost: floor, ms";
    private static final String RESTART = "start of that node until it answers, ms";

    private static final int CREATORS = 32;
    private static final int MOVERS = 16;
    /// Lets the announcements of moved addresses end.
    private static final Duration AFTER_MOVES = Duration.ofSeconds(3);
    /// Lease, reaction time and drift margin of the profile `lan`.
    private static final int LEASE_WAIT_MILLIS = 402;
    /// See [Workload#ofFiveResources].
    private static final int PROCESSES_PER_GROUP = 3;

    /// @param online how many of the groups
    record Size(String name, int nodes, int groups, int online) {}

    /// The other measures describe the trial and the machine.
    static boolean measuresFci(String measure) {
        return !measure.equals(LOST_GROUPS) && !measure.equals(FLOOR);
    }

    String method() {
        return String.join("\n", Outage.METHOD, idle.method(),
                "Profile lan. A group is an address, a name and three processes, one of them a server.",
                "Writes go to the leader.",
                "The nodes crash in turn. Each restarts and gets its share of the groups back before the next crash.",
                "Floor: the lease wait of " + LEASE_WAIT_MILLIS + " ms, plus starting as many processes as were lost,"
                        + " with posix_spawn on all CPUs after the cluster has stopped.");
    }

    void run(Build build, Size wanted, Results results) {
        var size = new Size(build.subject(wanted.name), wanted.nodes, wanted.groups, wanted.online);
        var lostGroups = new ArrayList<Integer>();
        Testbed.withFci(build, size.nodes, "lan", testbed -> {
            try (var cluster = new FciCluster(testbed)) {
                if (cases.contains("idle")) {
                    results.add(EMPTY_CPU, size.name, idle.cpuPercent(testbed));
                }
                populate(cluster, size, results);
                if (cases.contains("idle")) {
                    idle.measure(testbed, results, size.name);
                }
                if (cases.contains("write")) {
                    write(cluster, size, results);
                }
                if (cases.contains("status")) {
                    IntStream.range(0, 3)
                            .forEach(_ -> results.add(STATUS, size.name, cluster.statusMillis()));
                }
                if (cases.contains("failover")) {
                    lostGroups.addAll(failOverRepeatedly(cluster, size, results));
                }
            }
        });
        // Beside a running cluster, FCI's own CPU use would raise its floor.
        lostGroups.forEach(count -> results.add(FLOOR, size.name, LEASE_WAIT_MILLIS + directStartMillis(count)));
    }

    private static void populate(FciCluster cluster, Size size, Results results) {
        var groups = cluster.client.groups();
        // The first call of a client loads its classes and connects.
        cluster.awaitNodes();
        long begun = System.nanoTime();
        Parallel.map(CREATORS, size.groups,
                i -> groups.create(Workload.ofFiveResources(cluster.testbed.plan(), i).offline().toGroup()).revision());
        results.add("creating all with " + CREATORS + " clients, ms a group", size.name,
                millisSince(begun) / size.groups);
        begun = System.nanoTime();
        Parallel.map(MOVERS, size.online, i -> groups.online(Workload.name(i)));
        online(size).forEach(cluster::awaitOnline);
        results.add("bringing online with " + MOVERS + " clients, ms a group", size.name,
                millisSince(begun) / size.online);
    }

    private void write(FciCluster cluster, Size size, Results results) {
        var group = List.of(Workload.ofFiveResources(cluster.testbed.plan(), 0).toGroup());
        try (var store = new FciStore(cluster.connect(List.of(cluster.leader())))) {
            WriteLoad.run(List.of(store), group, writing.dividedBy(2));
            var millis = WriteLoad.run(List.of(store), group, writing).millis();
            results.add("one write: median, ms", size.name, millis.median());
            results.add("one write: p99, ms", size.name, millis.p99());
        }
    }

    /// Crashes the nodes in turn, and returns how many groups each crash affected.
    private List<Integer> failOverRepeatedly(FciCluster cluster, Size size, Results results) {
        var counts = new ArrayList<Integer>();
        for (int sample = 1; sample <= failovers; sample++) {
            var owner = cluster.owner(Service.GROUP);
            var lost = groupsOn(cluster, size, owner).toList();
            counts.add(lost.size());
            failOver(cluster, owner, lost, size, results);
            restart(cluster, owner, size, results);
            if (sample < failovers) {
                rebalance(cluster, owner, lost, size);
            }
        }
        return counts;
    }

    /// Restores the distribution of groups, except that the service changes places with a group of the next node.
    private static void rebalance(FciCluster cluster, String restarted, List<String> lost, Size size) {
        Parallel.map(MOVERS, lost.size(), i -> cluster.move(lost.get(i), restarted));
        var next = cluster.testbed.nodeAfter(restarted);
        groupsOn(cluster, size, next).findFirst().ifPresent(group -> cluster.move(group, restarted));
        cluster.move(Service.GROUP, next);
        Machine.pass(AFTER_MOVES);
    }

    private static Stream<String> groupsOn(FciCluster cluster, Size size, String node) {
        var owned = Set.copyOf(cluster.client.nodes().get(node).getStatus().getOwnedGroupsList());
        return online(size).filter(group -> owned.contains("groups/" + group));
    }

    private static void failOver(FciCluster cluster, String owner, List<String> lost, Size size, Results results) {
        var survivors = new HashMap<>(cluster.incarnations());
        survivors.remove(owner);
        var profile = cluster.client.nodes().get(owner).getStatus().getProfile();
        System.err.println(size.name + ": " + owner + " is to crash, " + cluster.leader() + " leads");
        results.add(LOST_GROUPS, size.name, lost.size());
        var sweep = new GroupSweep(
                IntStream.range(0, size.online).filter(i -> lost.contains(Workload.name(i))).boxed().toList(), owner);
        Outage.of(cluster.testbed, cluster.testbed::crash).requireOneOwner().addTo(results, URGENT_GROUP, size.name);
        results.add(LAST_ANSWER, size.name, sweep.outageMillis());
        results.add(LAST_GROUP, size.name, lost.stream().map(cluster::awaitOnline)
                .mapToDouble(ScaleTrial::recordedOutageMillis).max().orElseThrow());
        if (!cluster.incarnations().equals(survivors)) {
            results.flaw(LAST_GROUP, size.name, "another node lost its lease");
        }
        if (!profile.equals("lan")) {
            results.flaw(LAST_GROUP, size.name, "profile " + profile);
        }
    }

    private static double directStartMillis(int groups) {
        return Double.parseDouble(Machine.run(Tool.python(), Service.PROGRAMS + "spawn_time.py",
                "" + groups * PROCESSES_PER_GROUP, "/bin/sleep", "infinity").out());
    }

    private static double recordedOutageMillis(GroupStatus status) {
        var change = status.getLastChange();
        if (!change.hasOutage()) {
            throw new AssertionError("a group of a lost node has no outage on record: " + status);
        }
        return change.getOutage().getSeconds() * 1e3 + change.getOutage().getNanos() / 1e6;
    }

    private static void restart(FciCluster cluster, String node, Size size, Results results) {
        long begun = System.nanoTime();
        cluster.testbed.boot(node);
        cluster.awaitNodes();
        results.add("start of that node until it is up, ms", size.name, millisSince(begun));
        cluster.awaitCaughtUp(node);
        results.add(RESTART, size.name, millisSince(begun));
    }

    private static Stream<String> online(Size size) {
        return IntStream.range(0, size.online).mapToObj(Workload::name);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
