package io.fci.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.client.FciClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectionWarmUpTest {
    private final ConnectionWarmUp warmUp = new ConnectionWarmUp();

    private static ServerSocket silentNode() throws IOException {
        return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    private FciClient client(String... endpoints) {
        return NettyChannels.clientBuilder().channelFactory(warmUp).endpoints(endpoints).plaintext().build();
    }

    private static String endpoint(ServerSocket node) {
        return "127.0.0.1:" + node.getLocalPort();
    }

    @Test
    void theTransportsOwnWorkDoesNotCountAsWaitingForANode() throws IOException {
        try (var node = silentNode(); var _ = client(endpoint(node))) {
            var slowStart = NettyChannels.LOOP.submit(() -> {
                Thread.sleep(100);
                return true;
            });
            warmUp.connect(Duration.ofMillis(1));
            assertThat(slowStart.isDone()).isTrue();
        }
    }

    @Test
    @Tag("thorough")
    void silentNodesEndNeitherTheSearchNorTheCommand() throws IOException {
        try (var first = silentNode(); var second = silentNode(); var _ = client(endpoint(first), endpoint(second))) {
            warmUp.connect(Duration.ofHours(1));
            try (var connection = second.accept()) {
                assertThat(connection.isConnected()).isTrue();
            }
        }
    }
}
