package io.fci.network.connections;

import static io.fci.network.connections.SampleClients.IPV4;
import static io.fci.network.connections.SampleClients.IPV6;
import static io.fci.network.connections.SampleClients.clients;
import static io.fci.network.connections.SampleClients.peer;
import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.NodeName;
import io.fci.time.SystemClock;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClientResetsTest {
    @AutoClose
    private final ClientResets resets = new ClientResets(new SystemClock(), Throwable::printStackTrace);
    private final BlockingQueue<List<Peer>> delivered = new LinkedBlockingQueue<>();

    private void report(String node, Map<InetAddress, AddressClients> report) {
        var log = new ReportLog("cluster", new NodeName(node), 1);
        log.publish(report);
        resets.apply(new NodeName(node), ClientsService.decode(log.after(0)));
    }

    private static List<Peer> connections(List<Peer> peers) {
        return peers.stream().filter(peer -> peer.port() > 0).toList();
    }

    private List<Peer> nextConnections() throws InterruptedException {
        var batch = delivered.poll(scaled(30), TimeUnit.SECONDS);
        assertThat(batch).isNotNull();
        return connections(batch);
    }

    @Test
    void theLatestReportOfEachNodeCountsAndOnlyForItsAddress() {
        report("n1", Map.of(IPV4, clients("orders", IPV4, 0, 1)));
        report("n1", Map.of(IPV4, clients("orders", IPV4, 1, 2), IPV6, clients("orders", IPV6, 2, 3)));
        report("n2", Map.of(IPV4, clients("orders", IPV4, 3, 4)));
        assertThat(connections(resets.first(IPV4))).containsExactlyInAnyOrder(peer(IPV4, 1), peer(IPV4, 3));
    }

    @Test
    void theStartWaitsForTheNeighboursAndAFewConnectionsAndTheRestFollows() throws InterruptedException {
        report("n1", Map.of(IPV4, SampleClients.withNeighbour(IPV4, clients("orders", IPV4, 0, 2_500))));
        var first = resets.first(IPV4);
        assertThat(first).hasSizeLessThanOrEqualTo(Hands.MOST_PEERS).containsOnlyOnce(SampleClients.neighbour(IPV4));
        assertThat(connections(first)).hasSize(ClientResets.MAX_IMMEDIATE);
        resets.follow(IPV4, first, delivered::add);
        var all = new HashSet<>(connections(first));
        while (all.size() < 2_500) {
            all.addAll(nextConnections());
        }
        assertThat(ConnectionSet.of(IPV4, all)).isEqualTo(SampleClients.range(IPV4, 0, 2_500));
    }

    @Test
    void aReportThatArrivesAfterTheStartAddsOnlyItsNewClients() throws InterruptedException {
        report("n1", Map.of(IPV4, clients("orders", IPV4, 0, 1)));
        resets.follow(IPV4, resets.first(IPV4), delivered::add);
        report("n1", Map.of(IPV4, clients("orders", IPV4, 0, 2), IPV6, clients("orders", IPV6, 0, 1)));
        var packets = new ArrayList<Peer>();
        while (packets.size() < 5) {
            packets.addAll(nextConnections());
        }
        assertThat(packets).containsExactlyInAnyOrder(peer(IPV4, 0), peer(IPV4, 0), peer(IPV4, 1), peer(IPV4, 1),
                peer(IPV4, 1));
    }

    @Test
    void anAgentThatWantsNoMoreGetsNoMore() throws InterruptedException {
        var refused = new LinkedBlockingQueue<List<Peer>>();
        report("n1", Map.of(IPV4, clients("orders", IPV4, 0, 1_000), IPV6, clients("other", IPV6, 0, 1_000)));
        resets.follow(IPV4, List.of(), peers -> !refused.add(peers));
        resets.follow(IPV6, List.of(), delivered::add);
        for (int batch = 0; batch < 5; batch++) {
            nextConnections();
        }
        assertThat(refused).hasSizeBetween(1, ClientResets.MAX_IN_FLIGHT);
    }

    @Test
    void theNextBatchDoesNotWaitForTheAnswerToTheLast() throws InterruptedException {
        var answer = new CompletableFuture<Boolean>();
        report("n1", Map.of(IPV4, clients("orders", IPV4, 0, 1_000)));
        resets.follow(IPV4, List.of(), peers -> delivered.add(peers) && answer.join());
        var all = new HashSet<Peer>();
        for (int batch = 0; batch < ClientResets.MAX_IN_FLIGHT; batch++) {
            all.addAll(nextConnections());
        }
        assertThat(delivered).isEmpty();
        assertThat(all).hasSize(ClientResets.MAX_IN_FLIGHT * ResetSchedule.MAX_BATCH);
        answer.complete(false);
    }
}
