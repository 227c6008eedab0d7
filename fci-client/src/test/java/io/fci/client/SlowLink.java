package io.fci.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A relay on loopback that delays the start of each connection, as a slow handshake does.
@SuppressWarnings("FutureReturnValueIgnored") // Each task ends with the exception of a closed socket.
final class SlowLink implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    SlowLink(Endpoint target, Duration delay) throws IOException {
        threads.submit(() -> {
            while (true) {
                var caller = listener.accept();
                threads.submit(() -> relay(caller, target, delay));
            }
        });
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private long relay(Socket caller, Endpoint target, Duration delay) throws IOException, InterruptedException {
        try (caller; var node = new Socket(target.host(), target.port())) {
            Thread.sleep(delay.toMillis());
            threads.submit(() -> node.getInputStream().transferTo(caller.getOutputStream()));
            return caller.getInputStream().transferTo(node.getOutputStream());
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
