package io.fci.acceptance.bench;

import io.fci.client.FciClient;
import java.time.Duration;
import java.util.List;

/// FCI on a testbed, through the Java client.
final class FciCluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    final Testbed testbed;
    final FciClient client;

    FciCluster(Testbed testbed) {
        this.testbed = testbed;
        this.client = connect(testbed.nodes());
    }

    FciClient connect(List<String> nodes) {
        return FciClient.builder().endpoints(endpoints(nodes)).plaintext().budget(PATIENCE).build();
    }

    String leader() {
        return client.nodes().list().stream().filter(node -> node.getStatus().getLeader())
                .map(node -> node.getName().substring("nodes/".length()))
                .findFirst().orElseThrow(() -> new AssertionError("no node leads"));
    }

    private String[] endpoints(List<String> nodes) {
        return nodes.stream().map(node -> testbed.plan().address(node) + ":7400").toArray(String[]::new);
    }

    @Override
    public void close() {
        client.close();
    }
}
