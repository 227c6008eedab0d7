package io.fci.guard.linux;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// On addresses of the loopback network that nothing else uses. Needs root, as the guard has it.
class TcpSocketsTest {
    private static final int ESTABLISHED = 1;
    private static final int FIN_WAIT1 = 4;
    private static final int TIME_WAIT = 6;

    private record Pair(Socket client, Socket server) implements AutoCloseable {
        static Pair on(String address) throws IOException {
            try (var listening = new ServerSocket(0, 1, InetAddress.ofLiteral(address))) {
                var client = new Socket(listening.getInetAddress(), listening.getLocalPort());
                client.setSoTimeout((int) scaled(30_000));
                return new Pair(client, listening.accept());
            }
        }

        @Override
        public void close() throws IOException {
            client.close();
            server.close();
        }
    }

    @Test
    void connectionsToAnAddressAreEndedAndNoOthers() throws IOException {
        assumeTrue(Self.root(), "needs root");
        try (var one = Pair.on("127.99.0.1");
                var two = Pair.on("127.99.0.1");
                var other = Pair.on("127.99.0.2");
                var sockets = TcpSockets.open()) {
            assertThat(sockets.destroy(InetAddress.ofLiteral("127.99.0.1"), 10)).isEqualTo(2);
            for (var pair : new Pair[]{one, two}) {
                assertThatThrownBy(() -> pair.client().getInputStream().read()).isInstanceOf(SocketException.class)
                        .hasMessageContaining("reset");
            }
            other.server().getOutputStream().write('x');
            assertThat(other.client().getInputStream().read()).isEqualTo('x');
            assertThat(sockets.destroy(InetAddress.ofLiteral("127.99.0.1"), 10)).isZero();
        }
    }

    @Test
    void leftoversAreEndedOnlyWhileTheAddressIsAbsent() throws IOException {
        assumeTrue(Self.root(), "needs root");
        var address = InetAddress.ofLiteral("127.99.0.9");
        try (var pair = Pair.on("127.99.0.9"); var sockets = TcpSockets.open()) {
            pair.server().shutdownOutput();
            assertThat(sockets.destroyLeftovers(address, 10, false, () -> false)).isZero();
            assertThat(sockets.destroyLeftovers(address, 10, false, () -> true)).isOne();
            assertThat(sockets.destroyLeftovers(address, 10, false, () -> true)).isZero();
        }
    }

    @Test
    void afterAKillOnlySocketsWithoutAProcessAreEnded() throws IOException {
        assumeTrue(Self.root(), "needs root");
        var address = InetAddress.ofLiteral("127.99.0.10");
        try (var killed = Pair.on("127.99.0.10");
                var surviving = Pair.on("127.99.0.10");
                var sockets = TcpSockets.open()) {
            // Unsent data keeps the closed socket out of TIME_WAIT, as a closed gate would.
            killed.client().setReceiveBufferSize(1);
            killed.server().setSendBufferSize(200_000);
            killed.server().getOutputStream().write(new byte[150_000]);
            killed.server().close();
            assertThat(sockets.destroyLeftovers(address, 10, true, () -> true))
                    .isEqualTo(TcpSockets.isWanted(FIN_WAIT1, 0, true, System.getProperty("os.version")) ? 1 : 0);
            assertThat(sockets.destroyLeftovers(address, 10, true, () -> true)).isZero();
            surviving.server().getOutputStream().write('x');
            assertThat(surviving.client().getInputStream().read()).isEqualTo('x');
        }
    }

    @ParameterizedTest
    @CsvSource({"5.14.0-503.el9.x86_64, false", "6.1.0-28-amd64, false", "6.10.14, false", "6.11.0, true",
            "6.12.9+deb13-amd64, true", "7.0.1, true"})
    void aClosedSocketIsLeftToItsTimersIfTheKernelCannotEndIt(String kernel, boolean ended) {
        assertThat(TcpSockets.isWanted(FIN_WAIT1, 0, false, kernel)).isEqualTo(ended);
        assertThat(TcpSockets.isWanted(FIN_WAIT1, 812, false, kernel)).as("after shutdown").isTrue();
        assertThat(TcpSockets.isWanted(ESTABLISHED, 0, false, kernel)).as("not yet accepted").isTrue();
        assertThat(TcpSockets.isWanted(TIME_WAIT, 0, true, kernel)).isTrue();
    }

    @Test
    void listenersAreListedWithoutTheirConnections() throws IOException {
        try (var pair = Pair.on("127.99.0.8");
                var dualStack = new ServerSocket(0, 1, InetAddress.ofLiteral("127.99.0.8"));
                var ipv4 = ServerSocketChannel.open(StandardProtocolFamily.INET)
                        .bind(new InetSocketAddress(dualStack.getInetAddress(), 0));
                var sockets = TcpSockets.open()) {
            assertThat(sockets.listeners().values())
                    .filteredOn(each -> each.getAddress().equals(pair.server().getLocalAddress()))
                    .containsExactlyInAnyOrder((InetSocketAddress) dualStack.getLocalSocketAddress(),
                            (InetSocketAddress) ipv4.getLocalAddress());
        }
    }

    @Test
    void noMoreConnectionsAreEndedThanAskedFor() throws IOException {
        assumeTrue(Self.root(), "needs root");
        var address = InetAddress.ofLiteral("127.99.0.7");
        var pairs = new ArrayList<Pair>();
        try (var sockets = TcpSockets.open()) {
            // More than one datagram holds, so that the first list is abandoned halfway.
            for (int i = 0; i < 400; i++) {
                pairs.add(Pair.on("127.99.0.7"));
            }
            assertThat(sockets.destroy(address, 3)).isEqualTo(3);
            assertThat(sockets.destroy(address, 1_000)).isEqualTo(397);
        } finally {
            for (var pair : pairs) {
                pair.close();
            }
        }
    }

    /// Java listens for both families on one socket: such a connection is one of IPv6 to the kernel.
    @Test
    void connectionsOfServersForBothFamiliesAreEndedToo() throws IOException {
        assumeTrue(Self.root(), "needs root");
        try (var listening = new ServerSocket(0);
                var client = new Socket(InetAddress.ofLiteral("127.99.0.3"), listening.getLocalPort());
                var server = listening.accept();
                var sockets = TcpSockets.open()) {
            client.setSoTimeout((int) scaled(30_000));
            assertThat(server.isConnected()).isTrue();
            assertThat(sockets.destroy(InetAddress.ofLiteral("127.99.0.3"), 10)).isEqualTo(1);
            assertThatThrownBy(() -> client.getInputStream().read()).hasMessageContaining("reset");
        }
    }

    @Test
    void aTickleDoesNoHarmToAConnectionThatLives() throws IOException {
        assumeTrue(Self.root(), "needs root");
        try (var pair = Pair.on("127.99.0.4"); var socket = IpSocket.open(pair.client().getInetAddress())) {
            for (int i = 0; i < 3; i++) {
                socket.send(TcpSegments.tickle(pair.server().getLocalAddress(), pair.server().getLocalPort(),
                        pair.client().getLocalAddress(), pair.client().getLocalPort(), i << 30),
                        pair.client()
                                .getLocalAddress());
            }
            pair.server().getOutputStream().write('x');
            assertThat(pair.client().getInputStream().read()).isEqualTo('x');
            pair.client().getOutputStream().write('y');
            assertThat(pair.server().getInputStream().read()).isEqualTo('y');
        }
    }

    @ParameterizedTest
    @CsvSource({"INET, 0.0.0.0, 10.77.0.50, true", "INET, 0.0.0.0, fd77::50, false", "INET6, ::, 10.77.0.50, true",
            "INET6, ::, fd77::50, true", "INET, 127.99.0.5, 127.99.0.5, true", "INET6, 127.99.0.5, 127.99.0.5, true",
            "INET, 127.99.0.5, 10.77.0.50, false", "INET6, 127.99.0.5, 10.77.0.50, false"})
    void aPortIsTakenByWhoListensForTheAddressOrForAll(StandardProtocolFamily family, String bound, String wanted,
            boolean taken) throws IOException {
        try (var listening = ServerSocketChannel.open(family).bind(new InetSocketAddress(bound, 0));
                var sockets = TcpSockets.open()) {
            assertThat(sockets.listens(InetAddress.ofLiteral(wanted), listening.socket().getLocalPort()))
                    .isEqualTo(taken);
        }
    }

    @Test
    void neitherAConnectionNorAListenerOnAnotherPortTakesAPort() throws IOException {
        try (var _ = new ServerSocket(0); var pair = Pair.on("127.99.0.6"); var sockets = TcpSockets.open()) {
            assertThat(sockets.listens(pair.server().getLocalAddress(), pair.server().getLocalPort())).isFalse();
        }
    }
}
