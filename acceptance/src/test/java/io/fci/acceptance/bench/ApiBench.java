package io.fci.acceptance.bench;

import io.fci.v1.Group;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Committed writes of FCI and of etcd. Each has the machine to itself for its turn, so that neither pays for the other's idling.
final class ApiBench implements Runnable {
    private static final String RATE = "writes a second";

    private final Results results = new Results();
    private final Results profile = new Results();
    private final List<String> systems;
    private final List<Integer> clients;
    private final int connections;
    private final String target;
    private final List<Build> builds;
    private final int runs;
    private final Duration warmUp;
    private final Duration time;

    ApiBench(Options options) {
        systems = options.someOf("--only", "fci", "etcd");
        clients = options.numbers("--clients", 1, 64);
        connections = options.number("--connections", 1);
        target = options.oneOf("--to", "leader", "follower");
        builds = Build.all(options).stream().filter(build -> build.release().isPresent() || systems.contains("fci"))
                .toList();
        runs = options.number("--runs", 2);
        warmUp = options.secondsOrZero("--warm-up", 10);
        time = options.seconds("--seconds", 8);
    }

    @Override
    public void run() {
        for (int run = 0; run < runs; run++) {
            Turns.inRound(run, builds)
                    .forEach(build -> FciCluster.with(build, "lan", cluster -> fci(build.subject("FCI"), cluster)));
            if (systems.contains("etcd")) {
                Testbed.withPeer("etcd", this::etcd);
            }
        }
        System.out.println(results.table(List.of(new Results.Ratio("FCI", "etcd"))));
        var targets = new Targets(results);
        targets.againstRelease(_ -> true, measure -> measure.endsWith(RATE));
        System.out.println(targets.table());
        System.out.println(profile.table(List.of()));
        System.out.printf("""
                A write is UpdateGroup of an offline group with three resources, or Put of the same bytes (%s).
                Each sample is %d s of a closed loop on a new cluster of three, after %d s of warm-up.
                All clients write to the %s, over %d gRPC connection(s) without TLS.
                """, Machine.version("etcd"), time.toSeconds(), warmUp.toSeconds(), target, connections);
    }

    private void fci(String system, FciCluster cluster) {
        turn(system, cluster.testbed, cluster::leader, node -> new FciStore(cluster.connect(List.of(node))));
    }

    private void etcd(Testbed testbed) {
        turn("etcd", testbed, () -> EtcdStore.leader(testbed.plan()),
                node -> new EtcdStore(testbed.plan().address(node)));
    }

    private void turn(String system, Testbed testbed, Supplier<String> leader, Function<String, Store> connect) {
        var first = leader.get();
        var node = target.equals("leader") ? first : testbed.plan().others(first).getFirst();
        System.err.println(system + ": " + first + " leads the lab in " + Testbed.DIRECTORY);
        var groups = IntStream.range(0, Collections.max(clients))
                .mapToObj(i -> Workload.instance(testbed.plan(), i, "/bin/sleep", "infinity").offline().toGroup())
                .toList();
        var stores = Stream.generate(() -> connect.apply(node)).limit(connections).toList();
        try {
            groups.forEach(stores.getFirst()::create);
            if (warmUp.isPositive()) {
                clients.forEach(
                        count -> WriteLoad.run(stores, groups.subList(0, count), warmUp.dividedBy(clients.size())));
            }
            clients.forEach(count -> measure(system, testbed, stores, groups.subList(0, count)));
        } finally {
            stores.forEach(Store::close);
        }
        if (!leader.get().equals(first)) {
            throw new AssertionError("the leader of " + system + " changed while it was measured");
        }
    }

    private void measure(String system, Testbed testbed, List<Store> stores, List<Group> groups) {
        var threads = ThreadTimes.of(testbed);
        double before = processorMillis(testbed);
        var load = WriteLoad.run(stores, groups, time);
        double used = processorMillis(testbed) - before;
        var who = groups.size() == 1 ? "1 client" : groups.size() + " clients";
        ThreadTimes.of(testbed).since(threads, load.millis().count(), profile, system + ": a write, all nodes, " + who);
        results.add(who + ": median latency, ms", system, load.millis().median());
        results.add(who + ": p99 latency, ms", system, load.millis().p99());
        results.add(who + ": " + RATE, system, load.perSecond());
        results.add(who + ": processor time of all nodes for a write, ms", system, used / load.millis().count());
    }

    private static double processorMillis(Testbed testbed) {
        return testbed.nodes().stream().map(Usage::new).mapToDouble(Usage::processorMillis).sum();
    }
}
