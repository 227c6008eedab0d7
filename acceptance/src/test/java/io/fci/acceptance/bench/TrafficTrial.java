package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.acceptance.bench.Results.Cell;
import io.fci.acceptance.bench.Targets.Limit;
import io.fci.client.FailoverInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Requests and throughput through a virtual IP of FCI and of keepalived.
///
/// Each lab also has a control: the same servers on a machine without cluster software. Both are loaded in turns of a
/// second, so their ratio shows the cost of the packet path, without the machine's drift or the idle nodes' CPU time.
final class TrafficTrial implements Trial {
    private static final String REQUESTS = "requests per second";
    private static final String THROUGHPUT = "throughput, Gbit/s";
    private static final String OF_CONTROL = ", % of the control";
    private static final int ADDRESSES_PER_GROUP = 50;

    private final List<Integer> addressCounts;
    private final boolean withKeepalived;
    private final int runs;
    private final int turns;
    private final Duration rest;

    TrafficTrial(Options options, boolean withKeepalived) {
        this.withKeepalived = withKeepalived;
        addressCounts = options.numbers("--addresses", 1, 200);
        runs = options.number("--runs", 2);
        turns = options.number("--turns", 4);
        rest = options.seconds("--rest", 5);
    }

    @Override
    public List<String> cases() {
        return List.of("traffic");
    }

    @Override
    public void run(List<String> wanted, List<Build> builds, Results results) {
        for (int count : addressCounts) {
            var addresses = IntStream.range(0, count).mapToObj(Workload::address).toList();
            var labs = new ArrayList<Runnable>();
            builds.forEach(build -> labs.add(() -> FciCluster.with(build, PROFILE.name(),
                    cluster -> fci(cluster, addresses, build.subject(FCI), results))));
            if (withKeepalived) {
                labs.add(() -> keepalived(addresses, results));
            }
            IntStream.range(0, runs).forEach(run -> Turns.inRound(run, labs).forEach(Runnable::run));
        }
    }

    private void fci(FciCluster cluster, List<String> addresses, String subject, Results results) {
        cluster.awaitNodes();
        var owner = cluster.testbed.nodes().getFirst();
        var groups = addresses.stream().gather(Gatherers.windowFixed(ADDRESSES_PER_GROUP)).toList();
        for (int i = 0; i < groups.size(); i++) {
            var group = FailoverInstance.named(Workload.name(i)).preferredNodes(List.of(owner));
            for (var address : groups.get(i)) {
                group = group.address(address + "/16");
            }
            cluster.client.groups().create(group.toGroup());
            cluster.move(Workload.name(i), owner);
        }
        var incarnations = cluster.incarnations();
        // A new cluster is still compiling.
        Machine.pass(rest);
        measure(cluster.testbed, addresses, subject, results);
        if (!cluster.incarnations().equals(incarnations)) {
            throw new AssertionError("a node lost its lease under the load");
        }
    }

    private void keepalived(List<String> addresses, Results results) {
        Service.setAddresses(addresses);
        Testbed.withPeer("keepalived", testbed -> {
            new Keepalived(testbed).settle();
            measure(testbed, addresses, Keepalived.SUBJECT, results);
        });
        Service.setAddresses(List.of(Service.ADDRESS));
    }

    private void measure(Testbed testbed, List<String> addresses, String subject, Results results) {
        var owner = eventually("one node has all addresses", FciCluster.PATIENCE, () -> holder(testbed, addresses),
                Optional::isPresent).orElseThrow();
        var prefix = prefix(addresses.size());
        // The last address would be the slowest in any list that is searched in order.
        try (var service = new TrafficServers(addresses.getLast(), command -> Testbed.inNetworkOf(owner, command));
                var control = new TrafficServers(testbed.ownAddress(), List::of)) {
            for (int turn = 0; turn < turns; turn++) {
                var order = Turns.inRound(turn, List.of(service, control));
                compare(order, service, control, TrafficServers::requestsPerSecond)
                        .addTo(results, prefix + REQUESTS, subject);
                compare(order, service, control, TrafficServers::gigabitsPerSecond)
                        .addTo(results, prefix + THROUGHPUT, subject);
            }
        }
    }

    private record Rates(double service, double control) {
        void addTo(Results results, String measure, String subject) {
            results.add(measure, subject, service);
            results.add(measure + OF_CONTROL, subject, 100 * service / control);
        }
    }

    private static Rates compare(List<TrafficServers> order, TrafficServers service, TrafficServers control,
            ToDoubleFunction<TrafficServers> load) {
        var rates = new HashMap<TrafficServers, Double>();
        order.forEach(servers -> rates.put(servers, load.applyAsDouble(servers)));
        return new Rates(rates.get(service), rates.get(control));
    }

    private static Optional<String> holder(Testbed testbed, List<String> addresses) {
        return testbed.nodes().stream().filter(node -> {
            var shown = Machine.attempt(Testbed.inNetworkOf(node, "ip", "-brief", "address")).orFail().out();
            return addresses.stream().allMatch(address -> shown.contains(" " + address + "/"));
        }).findFirst();
    }

    static boolean isRate(String measure) {
        return measure.contains(REQUESTS) || measure.contains(THROUGHPUT);
    }

    private static String prefix(int addresses) {
        return addresses == 1 ? "1 address: " : addresses + " addresses: ";
    }

    @Override
    public void addTargets(Targets targets, String subject) {
        for (int count : addressCounts) {
            for (var measure : List.of(prefix(count) + REQUESTS, prefix(count) + REQUESTS + OF_CONTROL)) {
                targets.ratio(measure + ", against keepalived", new Cell(measure, subject),
                        new Cell(measure, Keepalived.SUBJECT), Limit.atLeast(0.97));
            }
        }
    }

    @Override
    public String method() {
        return ("Traffic: wrk with %d connections to nginx, and one iperf3 stream, with client and server on one CPU."
                + " The control is a machine of the same lab without cluster software, loaded in alternate seconds.")
                .formatted(TrafficServers.CONNECTIONS);
    }
}
