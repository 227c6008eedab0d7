package io.fci.resource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes connections to an address and closes them: so a load balancer that checks health by connecting sends its traffic to
/// the node that has the address. Gone with the address, whatever becomes of this.
final class ProbePort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProbePort.class);
    private static final int BACKLOG = 50;

    private static final Duration END = Duration.ofSeconds(1);

    private final ServerSocket socket;
    private final Thread answering;

    private ProbePort(ServerSocket socket) {
        this.socket = socket;
        this.answering = Thread.ofVirtual().name("probe-port-" + socket.getLocalPort()).start(this::answer);
    }

    static ProbePort open(InetAddress address, int port) throws AgentFailed {
        try {
            return new ProbePort(new ServerSocket(port, BACKLOG, address));
        } catch (IOException e) {
            throw new AgentFailed("cannot listen for probes on port " + port + " of " + address.getHostAddress() + ": "
                    + e.getMessage());
        }
    }

    private void answer() {
        while (!socket.isClosed()) {
            try {
                socket.accept().close();
            } catch (SocketException e) {
                if (!socket.isClosed()) {
                    LOG.warn("Probe port stopped accepting connections: address={} error={}",
                            socket.getLocalSocketAddress(), e.getMessage());
                    closeSocket();
                }
            } catch (IOException e) {
                LOG.debug("Probe connection closed early: error={}", e.getMessage());
            }
        }
    }

    boolean isOpen() {
        return !socket.isClosed();
    }

    /// Waits for the thread too: while it is still within its call for the next connection the kernel keeps listening, and the
    /// port is not free for the next start.
    @Override
    public void close() {
        closeSocket();
        try {
            if (!answering.join(END)) {
                LOG.warn("Probe port is still listening after it was closed: address={}",
                        socket.getLocalSocketAddress());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeSocket() {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.warn("Could not close the probe port: address={} error={}", socket.getLocalSocketAddress(),
                    e.getMessage());
        }
    }
}
