package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.transport.guard.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TcpTableTest {
    private final TcpTable table = new TcpTable(10_000);

    private List<Peer> to(InetAddress address) throws IOException {
        return table.to(Map.of(address, "orders")).values().stream()
                .flatMap(sample -> sample.connections().peers().stream()).toList();
    }

    private static Peer peer(Socket client) {
        return new Peer(client.getPort(), client.getLocalAddress(), client.getLocalPort());
    }

    /// The second is a dual-stack socket. Other programs may have connections to `::1`.
    @ParameterizedTest
    @CsvSource({"INET, 127.99.2.1", "INET6, 127.99.2.3", "INET6, ::1"})
    void connectionsToTheAddressAreFoundAndNoOthers(StandardProtocolFamily family, String literal) throws IOException {
        var address = InetAddress.ofLiteral(literal);
        try (var listening = ServerSocketChannel.open(family).bind(new InetSocketAddress(address, 0));
                var client = new Socket(address, listening.socket().getLocalPort());
                var _ = listening.accept()) {
            assertThat(to(address)).filteredOn(peer -> peer.port() == client.getPort()).containsExactly(peer(client));
            assertThat(to(InetAddress.ofLiteral("127.99.2.9"))).isEmpty();
        }
    }

    @Test
    void aClientThatHasFinishedSendingStillWaits() throws IOException {
        var address = InetAddress.ofLiteral("127.99.2.4");
        try (var listening = new ServerSocket(0, 1, address);
                var client = new Socket(address, listening.getLocalPort());
                var server = listening.accept()) {
            client.shutdownOutput();
            assertThat(server.getInputStream().read()).isEqualTo(-1);
            assertThat(to(address)).containsExactly(peer(client));
        }
    }

    @Test
    void aConnectionThatTookThePlaceOfAnotherIsFound() throws IOException {
        var address = InetAddress.ofLiteral("127.99.2.2");
        try (var listening = new ServerSocket(0, 1, address)) {
            for (int i = 0; i < 2; i++) {
                try (var client = new Socket(address, listening.getLocalPort()); var _ = listening.accept()) {
                    assertThat(to(address)).containsExactly(peer(client));
                    assertThat(to(address)).as("asked again").containsExactly(peer(client));
                }
            }
            assertThat(to(address)).isEmpty();
        }
    }
}
