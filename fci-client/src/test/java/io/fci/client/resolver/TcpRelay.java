package io.fci.client.resolver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Stands for a virtual IP: one loopback address that leads to one server after another.
final class TcpRelay implements AutoCloseable {
    final AtomicInteger accepted = new AtomicInteger();

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile Route route;

    /// Compared by identity. Port 0 leads nowhere.
    private record Route(int port) {}

    TcpRelay(int port) throws IOException {
        route = new Route(port);
        start(() -> {
            while (!listener.isClosed()) {
                connect(listener.accept());
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    /// Existing connections become black holes: they stay open and carry nothing, as after a power failure.
    void switchTo(int port) {
        route = new Route(port);
    }

    private void connect(Socket client) throws IOException {
        var chosen = route;
        accepted.incrementAndGet();
        sockets.add(client);
        if (chosen.port != 0) {
            var server = new Socket(InetAddress.getLoopbackAddress(), chosen.port);
            sockets.add(server);
            start(() -> copy(client, server, chosen));
            start(() -> copy(server, client, chosen));
        }
    }

    private void copy(Socket from, Socket to, Route chosen) throws IOException {
        var buffer = new byte[8192];
        to.setTcpNoDelay(true);
        int length;
        while ((length = from.getInputStream().read(buffer)) >= 0 && route == chosen) {
            to.getOutputStream().write(buffer, 0, length);
        }
        if (route == chosen) {
            to.shutdownOutput();
        }
    }

    private interface Io {
        void run() throws IOException;
    }

    private static void start(Io work) {
        var thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException closed) {
                System.getLogger(TcpRelay.class.getName()).log(System.Logger.Level.DEBUG, "Socket closed", closed);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
