package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientReportTest {
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.77.0.50");
    private static final InetAddress CLIENT = InetAddress.ofLiteral("10.77.0.100");
    private static final ClientConnection NEIGHBOUR = ClientConnection.machine(ADDRESS, CLIENT);

    private final ClientReport report = new ClientReport();

    private static HeldAddress held(InetAddress address, boolean stopping) {
        return new HeldAddress(address, Optional.of("10.77.0.0/16"), true, 1, stopping);
    }

    private static ClientConnection connection(int port) {
        return new ClientConnection(ADDRESS, new Peer(80, CLIENT, port));
    }

    private static List<InetAddress> many() {
        return IntStream.range(256, 1_000).mapToObj(i -> InetAddress.ofLiteral("10.77." + i / 256 + "." + i % 256))
                .toList();
    }

    private Set<ClientConnection> withEmptyTables() {
        return report.next(List.of(), List.of(), List.of());
    }

    @Test
    void clientsStayInTheReportUntilTheNextOwnerHasStartedTheAddress() {
        report.track(List.of(held(ADDRESS, false)), _ -> false, 0);
        report.next(List.of(connection(1)), List.of(), List.of(CLIENT));
        report.track(List.of(held(ADDRESS, true)), _ -> false, 1);
        assertThat(withEmptyTables()).containsExactly(NEIGHBOUR, connection(1));
        report.track(List.of(), _ -> false, 2 * ClientReport.HANDOVER_NANOS);
        assertThat(withEmptyTables()).containsExactly(NEIGHBOUR, connection(1));
        report.track(List.of(), _ -> true, 3 * ClientReport.HANDOVER_NANOS);
        assertThat(withEmptyTables()).isEmpty();
    }

    @Test
    void aNeighbourThatAppearedJustBeforeTheMoveIsReportedAfterItAndExpires() {
        report.track(List.of(held(ADDRESS, false)), _ -> false, 0);
        assertThat(withEmptyTables()).isEmpty();
        report.track(List.of(), _ -> true, 1);
        assertThat(report.next(List.of(), List.of(), List.of(CLIENT))).containsExactly(NEIGHBOUR);
        report.track(List.of(), _ -> false, ClientReport.RETENTION_NANOS + 1);
        assertThat(withEmptyTables()).isEmpty();
    }

    @Test
    void aClosedConnectionOfAnOnlineAddressIsDropped() {
        report.track(List.of(held(ADDRESS, false)), _ -> false, 0);
        report.next(List.of(connection(1)), List.of(), List.of());
        assertThat(withEmptyTables()).isEmpty();
    }

    @Test
    void neitherConnectionsNorHostsDisplaceARouter() {
        report.track(List.of(held(ADDRESS, false)), _ -> false, 0);
        var connections = IntStream.rangeClosed(1, 2_000).mapToObj(ClientReportTest::connection).toList();
        assertThat(report.next(connections, List.of(CLIENT), many())).hasSize(Telling.MOST_CONNECTIONS)
                .contains(NEIGHBOUR);
    }

    @Test
    void addressesThatStayDoNotDisplaceOneThatMoves() {
        report.track(Stream.concat(many().stream().map(each -> held(each, false)), Stream.of(held(ADDRESS, true)))
                .toList(), _ -> false, 0);
        assertThat(report.next(List.of(), List.of(), List.of(CLIENT))).hasSize(ClientReport.MAX_NEIGHBOURS)
                .contains(NEIGHBOUR);
    }
}
