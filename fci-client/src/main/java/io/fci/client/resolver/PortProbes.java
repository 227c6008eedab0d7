package io.fci.client.resolver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/// TCP connections that only find out whether a port accepts connections. Never blocks; not thread-safe.
///
/// Probes overlap, so that a lost SYN delays nothing and a distant server still has time to answer.
final class PortProbes implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(PortProbes.class.getName());

    /// Sockets per address. At the highest probe rate, that covers a round trip of 240 ms.
    private static final int MAX_PENDING = 16;

    interface FailureListener {
        void failed(InetSocketAddress address, String reason, Throwable cause);
    }

    private record Probe(InetSocketAddress address, SocketChannel socket) {}

    private final Deque<Probe> pending = new ArrayDeque<>();
    private final FailureListener listener;

    PortProbes(FailureListener listener) {
        this.listener = listener;
    }

    void start(InetSocketAddress address) {
        var earlier = pending.stream().filter(probe -> probe.address.equals(address)).toList();
        if (earlier.size() >= MAX_PENDING) {
            pending.remove(earlier.get(0));
            close(earlier.get(0).socket);
            listener.failed(address, "no response", null);
        }
        SocketChannel socket = null;
        try {
            socket = SocketChannel.open();
            socket.configureBlocking(false);
            socket.connect(address);
            pending.add(new Probe(address, socket));
        } catch (IOException | UnsupportedAddressTypeException e) {
            fail(address, socket, e);
        }
    }

    /// Returns an address that has accepted a probe.
    Optional<InetSocketAddress> poll() {
        for (var probes = pending.iterator(); probes.hasNext();) {
            var probe = probes.next();
            try {
                if (probe.socket.finishConnect()) {
                    return Optional.of(probe.address);
                }
            } catch (IOException e) {
                probes.remove();
                fail(probe.address, probe.socket, e);
            }
        }
        return Optional.empty();
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /// Closes the pending probes. New ones may be started afterwards.
    @Override
    public void close() {
        pending.forEach(probe -> close(probe.socket));
        pending.clear();
    }

    private void fail(InetSocketAddress address, SocketChannel socket, Exception cause) {
        if (socket != null) {
            close(socket);
        }
        listener.failed(address, cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
    }

    private static void close(SocketChannel socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.log(Level.FINE, "Could not close a probe", e);
        }
    }
}
