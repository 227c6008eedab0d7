package io.fci.consensus.ratis.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class GuardDetectorTest {
    @Test
    void aSilentListenerIsFoundUntilItCloses() throws IOException {
        InetSocketAddress closed;
        InetSocketAddress lease;
        try (var guard = open()) {
            try (var other = open()) {
                closed = (InetSocketAddress) other.getLocalSocketAddress();
            }
            lease = (InetSocketAddress) guard.getLocalSocketAddress();
            assertThat(GuardDetector.listens(lease, closed)).isTrue();
        }
        assertThat(GuardDetector.listens(lease, closed)).isFalse();
    }

    private static DatagramSocket open() throws IOException {
        return new DatagramSocket(0, InetAddress.getLoopbackAddress());
    }
}
