package io.fci.setup.machine;

import io.fci.config.NodeConfig;
import io.fci.setup.machine.SetupFailure.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the ports of a node that does not run yet. That proves that they are free, keeps a node from starting while
/// its files are replaced, and answers the probes of the members.
public final class PortReservation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PortReservation.class);
    private static final int READ_MILLIS = 1_000;

    private final List<Closeable> sockets = new ArrayList<>();

    private PortReservation() {}

    public static PortReservation of(NodeConfig config) throws SetupFailure, IOException {
        var reservation = new PortReservation();
        try {
            for (var address : config.addresses()) {
                reservation.reserve(config, address);
            }
            return reservation;
        } catch (SetupFailure e) {
            reservation.close();
            throw e;
        }
    }

    private void reserve(NodeConfig config, InetAddress address) throws SetupFailure {
        int port = config.ports().lease();
        try {
            var datagrams = new DatagramSocket(new InetSocketAddress(address, port));
            sockets.add(datagrams);
            Thread.ofPlatform().daemon().start(() -> echo(datagrams));
            for (int next : List.of(config.ports().api(), config.ports().raft())) {
                port = next;
                var server = new ServerSocket(port, 0, address);
                sockets.add(server);
                Thread.ofPlatform().daemon().start(() -> accept(server));
            }
            // Only root could test a port below 1024.
            if (!config.witness() && config.ports().servesDns() && FileOwners.isRoot()) {
                port = config.ports().dns();
                new DatagramSocket(new InetSocketAddress(address, port)).close();
            }
        } catch (IOException e) {
            throw Kind.PRECONDITION.because("cannot use port " + port + " of " + address.getHostAddress() + " ("
                    + e.getMessage() + "); stop the program that has it. If that is FCI: systemctl stop fci"
                    + (port == config.ports().dns()
                            ? ". To keep another name server, use 'fci init --dns-port off' or ports.dns: off"
                            : ""));
        }
    }

    private static void echo(DatagramSocket socket) {
        while (!socket.isClosed()) {
            try {
                var packet = new DatagramPacket(new byte[1], 1);
                socket.receive(packet);
                socket.send(packet);
            } catch (IOException e) {
                LOG.debug("Echo failed: error={}", e.toString());
            }
        }
    }

    /// A probe closes its side, and expects the same in return.
    private static void accept(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                var connection = server.accept();
                Thread.startVirtualThread(() -> drain(connection));
            } catch (IOException e) {
                LOG.debug("Accept failed: error={}", e.toString());
            }
        }
    }

    private static void drain(Socket connection) {
        try (connection) {
            connection.setSoTimeout(READ_MILLIS);
            connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            LOG.debug("Probe connection failed: error={}", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }
}
