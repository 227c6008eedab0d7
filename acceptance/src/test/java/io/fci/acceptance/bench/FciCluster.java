package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.acceptance.Shell;
import io.fci.client.FciClient;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.GroupStatus;
import io.fci.v1.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// FCI on a testbed, through the Java client.
final class FciCluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    final Testbed testbed;
    final FciClient client;

    FciCluster(Testbed testbed) {
        this.testbed = testbed;
        this.client = connect(testbed.nodes());
    }

    /// Runs the work on a new cluster of three.
    static void with(Build build, String profile, Consumer<FciCluster> work) {
        Testbed.withFci(build, 3, profile, testbed -> {
            try (var cluster = new FciCluster(testbed)) {
                work.accept(cluster);
            }
        });
    }

    FciClient connect(List<String> nodes) {
        return FciClient.builder().endpoints(endpoints(nodes)).plaintext().budget(PATIENCE).build();
    }

    String leader() {
        return client.nodes().list().stream().filter(node -> node.getStatus().getLeader())
                .map(node -> bare(node.getName()))
                .findFirst().orElseThrow(() -> new AssertionError("no node leads"));
    }

    /// The Raft term, from a linearizable read of any existing group.
    long term(String group) {
        return client.groups().read(GetGroupRequest.newBuilder().setName("groups/" + group).build()).getHeader()
                .getTerm();
    }

    void awaitNodes() {
        eventually("all nodes are up", PATIENCE,
                () -> client.nodes().list().stream().map(node -> node.getStatus().getState()).toList(),
                states -> states.stream().allMatch(NodeStatus.State.STATE_UP::equals));
    }

    GroupStatus awaitOnline(String group) {
        return eventually(group + " is online", PATIENCE, () -> client.groups().get(group).getStatus(),
                status -> status.getState() == GroupStatus.State.STATE_ONLINE && status.getOperation().isEmpty());
    }

    String owner(String group) {
        return bare(awaitOnline(group).getOwner());
    }

    /// Waits until the node can take the group, and then until the group is online there.
    GroupStatus move(String group, String node) {
        var before = eventually(node + " can take " + group, PATIENCE, () -> awaitOnline(group),
                status -> bare(status.getOwner()).equals(node)
                        || status.getStandbyNodesList().contains("nodes/" + node));
        if (!bare(before.getOwner()).equals(node)) {
            client.groups().move(group, move -> move.setNode(node)).await(PATIENCE);
        }
        return awaitOnline(group);
    }

    /// Of the nodes that are up. A node that loses its lease returns with another incarnation.
    Map<String, Long> incarnations() {
        return client.nodes().list().stream().filter(node -> node.getStatus().getState() == NodeStatus.State.STATE_UP)
                .collect(Collectors.toMap(node -> bare(node.getName()), node -> node.getStatus().getIncarnation()));
    }

    /// A node is called up before it has the whole log; it answers a linearizable read only after.
    void awaitCaughtUp(String node) {
        try (var direct = connect(List.of(node))) {
            direct.nodes().get(node);
        }
    }

    /// The program alone, from its start to its end, without the lab's script around it.
    double statusMillis() {
        return commandMillis(PATIENCE, "status");
    }

    double commandMillis(Duration limit, String... arguments) {
        return command(limit, testbed.nodes(), arguments).took().toNanos() / 1e6;
    }

    /// Runs the cluster's own `fci` against these nodes.
    Shell.Ran command(Duration limit, List<String> nodes, String... arguments) {
        return Shell.run(Map.of("FCI_ENDPOINTS", String.join(",", endpoints(nodes))), limit,
                Stream.concat(Stream.of(Testbed.DIRECTORY + "/dist/bin/fci"), Stream.of(arguments)).toList()).orFail();
    }

    private static String bare(String node) {
        return node.substring("nodes/".length());
    }

    private String[] endpoints(List<String> nodes) {
        return nodes.stream().map(node -> testbed.plan().address(node) + ":7400").toArray(String[]::new);
    }

    @Override
    public void close() {
        client.close();
    }
}
