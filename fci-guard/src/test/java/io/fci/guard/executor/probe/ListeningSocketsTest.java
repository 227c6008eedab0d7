package io.fci.guard.executor.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListeningSocketsTest {
    /// The log stores digests of endpoints, which another node may have read in the other way.
    @ParameterizedTest
    @CsvSource({"INET, 127.0.0.1", "INET, 0.0.0.0", "INET6, 127.0.0.1", "INET6, ::"})
    void sockDiagAndProcAgree(StandardProtocolFamily family, String address) throws IOException {
        try (var server = ServerSocketChannel.open(family).bind(new InetSocketAddress(address, 0))) {
            var expected = new HashMap<>(ListeningSockets.read(Path.of("/proc/self"), "tcp"));
            expected.values().removeIf(endpoint -> endpoint.port() != server.socket().getLocalPort());
            assertThat(ListeningSockets.readOwn("tcp")).containsAllEntriesOf(expected);
            assertThat(expected).isNotEmpty();
        }
    }
}
