package io.fci.acceptance.bench;

import com.google.protobuf.Duration;
import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import io.fci.client.Watch;
import io.fci.client.WatchEvent;
import io.fci.v1.GroupStatus;
import io.fci.v1.HealthCheck;
import io.fci.v1.Resource;
import io.fci.v1.WatchRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The work of a soak. It injects no fault, so any lost lease, failover or restart is an [AssertionError].
final class SoakLoad implements AutoCloseable {
    static final int GROUPS = 12;
    static final int MOVES_PER_ROUND = 3;
    static final int WRITES_PER_ROUND = 125;

    /// The others stay, so that no move releases what their checks may leak.
    private static final int MOVING_GROUPS = GROUPS / 2;
    /// Fills a log segment within each window, because compaction deletes only closed segments.
    private static final String PADDING = "x".repeat(1_000);
    private static final WatchRequest EVERYTHING = WatchRequest.getDefaultInstance();

    private final FciCluster cluster;
    private final Map<String, Long> incarnations;
    private final Map<String, Long> epochs = new TreeMap<>();
    private final FailoverInstance written;
    private final List<FciClient> watchers;
    private final List<Watch> watches;
    private int moves;
    private long writes;

    SoakLoad(FciCluster cluster) {
        this.cluster = cluster;
        var testbed = cluster.testbed;
        cluster.awaitNodes();
        incarnations = cluster.incarnations();
        for (int i = 0; i < GROUPS; i++) {
            cluster.client.groups().create(Workload.instance(testbed.plan(), i, "/bin/sleep", "infinity")
                    .resource(checkedServer(Service.PORT + i)).toGroup());
            epochs.put(Workload.name(i), cluster.awaitOnline(Workload.name(i)).getOwnerEpoch());
        }
        written = Workload.instance(testbed.plan(), GROUPS, "/bin/sleep", "infinity").offline();
        cluster.client.groups().create(written.toGroup());
        testbed.nodes().forEach(node -> HttpBench.awaitListener(testbed, node));
        watchers = testbed.nodes().stream().map(node -> cluster.connect(List.of(node))).toList();
        watches = watchers.stream().map(client -> client.watch(EVERYTHING)).toList();
    }

    private static Resource checkedServer(int port) {
        var server = Resource.newBuilder().setId("server");
        server.getProcessBuilder().addAllCommand(List.of(Service.command())).addCommand("" + port);
        server.addChecksBuilder().setTcp(HealthCheck.Tcp.newBuilder().setPort(port))
                .setInterval(Duration.newBuilder().setNanos(500_000_000));
        server.addChecksBuilder().setExec(HealthCheck.Exec.newBuilder().addCommand("/bin/true"))
                .setInterval(Duration.newBuilder().setSeconds(5));
        return server.build();
    }

    void round() {
        for (int i = 0; i < MOVES_PER_ROUND; i++) {
            move(Workload.name(moves++ % MOVING_GROUPS));
        }
        long revision = write();
        watches.forEach(watch -> readUntil(watch, event -> event.revision() >= revision));
        for (var node : cluster.testbed.nodes()) {
            try (var client = cluster.connect(List.of(node)); var watch = client.watch(EVERYTHING)) {
                readUntil(watch, WatchEvent.Synced.class::isInstance);
            }
            HttpBench.scrape(cluster.testbed, node, GROUPS + 1);
        }
        var now = cluster.incarnations();
        if (!now.equals(incarnations)) {
            throw new AssertionError("false failover: the incarnations were " + incarnations + " and are " + now);
        }
        epochs.keySet().forEach(this::requireUndisturbed);
    }

    private void move(String group) {
        requireUndisturbed(group);
        epochs.put(group, cluster.move(group, cluster.testbed.nodeAfter(cluster.owner(group))).getOwnerEpoch());
    }

    /// Returns the revision of the last write.
    private long write() {
        long revision = 0;
        for (int i = 0; i < WRITES_PER_ROUND; i++) {
            revision = cluster.client.groups().update(written.description(PADDING + writes++).toGroup()).revision();
        }
        return revision;
    }

    private void requireUndisturbed(String group) {
        var status = cluster.client.groups().get(group).getStatus();
        if (status.getState() != GroupStatus.State.STATE_ONLINE || status.getOwnerEpoch() != epochs.get(group)
                || status.getRecentFailovers() > 0
                || status.getResourcesList().stream().anyMatch(resource -> resource.getRestarts() > 0)) {
            throw new AssertionError("false failover or restart of " + group + ", which should be online in epoch "
                    + epochs.get(group) + ": " + status);
        }
    }

    private static void readUntil(Watch watch, Predicate<WatchEvent> last) {
        WatchEvent event;
        do {
            event = watch.next(FciCluster.PATIENCE)
                    .orElseThrow(() -> new AssertionError("a watch has stalled: " + watch.trouble()));
        } while (!last.test(event));
    }

    @Override
    public void close() {
        watches.forEach(Watch::close);
        watchers.forEach(FciClient::close);
    }
}
