package io.fci.acceptance.bench;

import io.fci.v1.GroupStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// What is measured on a real cluster of one size.
///
/// @param writing for how long one client writes
record ScaleTrial(List<String> cases, Idle idle, Duration writing) {
    private static final int CREATORS = 32;

    /// @param online how many of the groups
    record Size(String name, int nodes, int groups, int online) {}

    String method() {
        return String.join("\n", Outage.METHOD, idle.method(),
                "Profile lan. A group is an address, a name and three processes. Writes go to the leader.");
    }

    void run(Size size, Results results) {
        Testbed.withFci(size.nodes, "lan", testbed -> {
            try (var cluster = new FciCluster(testbed)) {
                populate(cluster, size, results);
                if (cases.contains("idle")) {
                    idle.measure(testbed, results, size.name);
                }
                if (cases.contains("write")) {
                    write(cluster, size, results);
                }
                if (cases.contains("status")) {
                    IntStream.range(0, 3)
                            .forEach(_ -> results.add("`fci status`, ms", size.name, cluster.statusMillis()));
                }
                if (cases.contains("failover")) {
                    restart(cluster, failOver(cluster, size, results), size, results);
                }
            }
        });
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
        online(size).forEach(groups::online);
        online(size).forEach(cluster::awaitOnline);
        results.add("bringing online, ms a group", size.name, millisSince(begun) / size.online);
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

    /// Returns the node that was crashed.
    private static String failOver(FciCluster cluster, Size size, Results results) {
        var owner = cluster.owner(Service.GROUP);
        var lost = online(size).filter(group -> cluster.owner(group).equals(owner)).toList();
        System.err.println(size.name + ": " + owner + " is to crash, " + cluster.leader() + " leads");
        results.add("host lost: groups on it", size.name, lost.size());
        Outage.of(cluster.testbed, cluster.testbed::crash).addTo(results, "host lost, one of its groups", size.name);
        results.add("host lost, the last of its groups: outage by FCI's record, ms", size.name,
                lost.stream().map(group -> cluster.awaitOnline(group))
                        .mapToDouble(ScaleTrial::recordedOutageMillis).max().orElseThrow());
        return owner;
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
        results.add("start of that node until it answers, ms", size.name, millisSince(begun));
    }

    private static Stream<String> online(Size size) {
        return IntStream.range(0, size.online).mapToObj(Workload::name);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
