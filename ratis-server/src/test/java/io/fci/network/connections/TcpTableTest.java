package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.transport.guard.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TcpTableTest {
    private static final InetAddress VIP = InetAddress.ofLiteral("10.77.0.50");
    private static final InetAddress VIP6 = InetAddress.ofLiteral("fd77::50");

    @TempDir
    private Path net;

    /// As a kernel on a little-endian machine shows them.
    @Test
    void establishedConnectionsToTheAddressesAreFoundAndNoOthers() throws IOException {
        Assumptions.assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN);
        Files.writeString(net.resolve("tcp"), """
                  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
                   0: 32004D0A:1538 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 11 1 0 100 0
                   1: 32004D0A:1538 64004D0A:9C40 01 00000000:00000000 00:00000000 00000000     0        0 12 1 0 20 4
                   2: 33004D0A:1538 64004D0A:9C41 01 00000000:00000000 00:00000000 00000000     0        0 13 1 0 20 4
                   3: 32004D0A:1538 64004D0A:9C42 06 00000000:00000000 03:00000017 00000000     0        0 0 3 0 20 4
                """);
        Files.writeString(net.resolve("tcp6"), """
                  sl  local_address                         remote_address                        st tx_queue rx_queue
                   0: 0000000000000000FFFF000032004D0A:1F90 0000000000000000FFFF000064004D0A:9C43 01 00000000:00000000
                   1: 000077FD000000000000000050000000:1F90 000077FD000000000000000000010000:9C44 01 00000000:00000000
                   2: 000077FD000000000000000050000000:1F90 000077FD000000000000000000010000:9C44 01 00000000:00000000
                """);
        assertThat(new TcpTable(net).to(List.of(VIP, VIP6), 10)).containsExactly(
                new ClientConnection(VIP, new Peer(5_432, InetAddress.ofLiteral("10.77.0.100"), 40_000)),
                new ClientConnection(VIP, new Peer(8_080, InetAddress.ofLiteral("10.77.0.100"), 40_003)),
                new ClientConnection(VIP6, new Peer(8_080, InetAddress.ofLiteral("fd77::100"), 40_004)));
        assertThat(new TcpTable(net).to(List.of(VIP, VIP6), 2)).hasSize(2);
        assertThat(new TcpTable(net).to(List.of(InetAddress.ofLiteral("10.77.0.52")), 10)).isEmpty();
    }

    @Test
    void aConnectionThatTookThePlaceOfAnotherIsFound() throws IOException {
        var address = InetAddress.ofLiteral("127.99.2.2");
        var table = new TcpTable(Path.of("/proc/net"));
        try (var listening = new ServerSocket(0, 1, address)) {
            for (int i = 0; i < 2; i++) {
                try (var client = new Socket(address, listening.getLocalPort()); var server = listening.accept()) {
                    var expected = new ClientConnection(address,
                            new Peer(server.getLocalPort(), client.getLocalAddress(), client.getLocalPort()));
                    assertThat(table.to(List.of(address), 10)).containsExactly(expected);
                    assertThat(table.to(List.of(address), 10)).as("asked again").containsExactly(expected);
                }
            }
            assertThat(table.to(List.of(address), 10)).isEmpty();
        }
    }

    @Test
    void aConnectionOfThisMachineIsFound() throws IOException {
        var address = InetAddress.ofLiteral("127.99.2.1");
        try (var listening = new ServerSocket(0, 1, address);
                var client = new Socket(address, listening.getLocalPort());
                var server = listening.accept()) {
            assertThat(new TcpTable(Path.of("/proc/net")).to(List.of(address), 10))
                    .containsExactly(new ClientConnection(
                            address, new Peer(server.getLocalPort(), client.getLocalAddress(), client.getLocalPort())));
        }
    }
}
