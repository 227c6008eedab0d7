package io.fci.consensus.ratis;

import io.fci.config.NodeConfig;
import io.fci.core.state.NodeName;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/// The network between the nodes of a [Lab]: each goes to each other one through an address of its own, 127.0.2.x.
///
/// A cut swallows what is sent and closes nothing, as lost packets do. A connection that met one stays dumb when the wire is
/// mended: so it is for as long as TCP waits before it repeats what was lost, which after a long cut is minutes.
public final class Wires implements AutoCloseable {
    private final SortedMap<NodeName, InetAddress> real = new TreeMap<>();
    private final List<Wire> wires = new ArrayList<>();
    private final List<Closeable> listeners = new ArrayList<>();
    private final Set<NodeName> down = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);

    Wires(SortedMap<NodeName, InetAddress> nodes, NodeConfig.Ports ports) {
        real.putAll(nodes);
        try {
            for (var from : nodes.keySet()) {
                for (var to : nodes.keySet()) {
                    if (!from.equals(to)) {
                        var wire = new Wire(from, to, InetAddress.getByName("127.0.2." + (wires.size() + 1)));
                        wires.add(wire);
                        wire.listen(ports.raft(), wire.silent);
                        wire.listen(ports.api(), new ArrayList<>());
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Where a node finds all of them.
    SortedMap<NodeName, InetAddress> seenBy(NodeName node) {
        var seen = new TreeMap<>(real);
        wires.stream().filter(wire -> wire.from.equals(node)).forEach(wire -> seen.put(wire.to, wire.address));
        return seen;
    }

    public void cut(NodeName node) {
        of(node).forEach(wire -> wire.cut = true);
    }

    /// Limits each connection to and from the node.
    void throttle(NodeName node, int bytesPerSecond) {
        of(node).forEach(wire -> wire.nanosPerByte = 1_000_000_000L / bytesPerSecond);
    }

    /// Delays the first bytes of each new connection, as a TLS handshake does on an overloaded machine.
    void delayNewConnections(Duration delay) {
        wires.forEach(wire -> wire.handshake = delay);
    }

    public void mend(NodeName node) {
        of(node).forEach(wire -> wire.cut = false);
    }

    /// Delays all traffic to and from the node until `release` opens. Unlike a cut, this loses nothing.
    public void hold(NodeName node, CountDownLatch release) {
        of(node).forEach(wire -> wire.release = release);
    }

    /// Closes all connections to and from the node and refuses new ones, as happens when its process dies.
    public void disconnect(NodeName node) {
        down.add(node);
        of(node).forEach(wire -> closeAll(wire.sockets));
    }

    /// Ends [#disconnect].
    public void reconnect(NodeName node) {
        down.remove(node);
    }

    /// How many connections the one has made to the Raft port of the other, also those that are over.
    int connections(NodeName from, NodeName to) {
        return between(from, to).silent.size();
    }

    /// The same as a cut, for one of them alone.
    void silence(NodeName from, NodeName to, int connection) {
        between(from, to).silent.get(connection).set(true);
    }

    /// The same for all of them.
    void silence(NodeName from, NodeName to) {
        between(from, to).cut = true;
    }

    private Wire between(NodeName from, NodeName to) {
        return wires.stream().filter(wire -> wire.from.equals(from) && wire.to.equals(to)).findFirst().orElseThrow();
    }

    /// Whether each node has met the cut on its way to each other one.
    boolean allTriedInVain() {
        return wires.stream().allMatch(wire -> wire.met);
    }

    private List<Wire> of(NodeName node) {
        return wires.stream().filter(wire -> wire.from.equals(node) || wire.to.equals(node)).toList();
    }

    @Override
    public void close() {
        closeAll(listeners);
        real.keySet().forEach(this::disconnect);
        closed.countDown();
    }

    private static void closeAll(Iterable<? extends Closeable> open) {
        for (var each : open) {
            try {
                each.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class Wire {
        private final NodeName from;
        private final NodeName to;
        private final InetAddress address;
        private volatile boolean cut;
        private volatile boolean met;
        private volatile long nanosPerByte;
        private volatile Duration handshake = Duration.ZERO;
        private volatile CountDownLatch release = new CountDownLatch(0);
        private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
        /// Of each connection to the Raft port, in their order.
        private final List<AtomicBoolean> silent = new CopyOnWriteArrayList<>();

        Wire(NodeName from, NodeName to, InetAddress address) {
            this.from = from;
            this.to = to;
            this.address = address;
        }

        void listen(int port, List<AtomicBoolean> connections) throws IOException {
            var listening = new ServerSocket();
            listening.setReuseAddress(true);
            listening.bind(new InetSocketAddress(address, port));
            listeners.add(listening);
            Thread.ofVirtual().start(() -> {
                try {
                    while (true) {
                        var near = listening.accept();
                        connections.add(new AtomicBoolean());
                        connect(near, port, connections.getLast());
                    }
                } catch (IOException e) {
                    // The lab has ended.
                }
            });
        }

        private void connect(Socket near, int port, AtomicBoolean silenced) throws IOException {
            sockets.removeIf(Socket::isClosed);
            sockets.add(near);
            if (down.contains(from) || down.contains(to)) {
                near.close();
                return;
            }
            if (cut) {
                met = true;
                return;
            }
            try {
                var far = new Socket(real.get(to), port);
                sockets.add(far);
                near.setTcpNoDelay(true);
                far.setTcpNoDelay(true);
                Thread.ofVirtual().start(() -> carry(near, far, silenced));
                Thread.ofVirtual().start(() -> carry(far, near, silenced));
            } catch (IOException e) {
                // Nobody listens there.
                near.close();
            }
        }

        private void carry(Socket source, Socket sink, AtomicBoolean silenced) {
            var bytes = new byte[64 << 10];
            try (source; sink) {
                Thread.sleep(handshake);
                int length;
                while ((length = source.getInputStream().read(bytes)) >= 0) {
                    release.await();
                    met |= cut;
                    if (cut || silenced.get()) {
                        closed.await();
                        return;
                    }
                    if (nanosPerByte > 0) {
                        Thread.sleep(Duration.ofNanos(nanosPerByte * length));
                    }
                    sink.getOutputStream().write(bytes, 0, length);
                }
            } catch (IOException | InterruptedException e) {
                // One of the two ends has closed.
            }
        }
    }
}
