package io.fci.consistency;

import io.fci.core.state.NodeName;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/// The network between one client and one node: a TCP relay on loopback that can fail, stall, delay or lose responses.
final class ClientRelay implements AutoCloseable {
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int PREFACE_BYTES = 24;
    private static final int TYPE = 3;
    private static final int FLAGS = 4;
    private static final int DATA_FRAME = 0;
    private static final int HEADERS_FRAME = 1;
    private static final int END_STREAM = 1;

    /// Decides which responses one client loses, over all of its relays.
    static final class ResponseLoss {
        private final int every;
        private final AtomicInteger responses = new AtomicInteger();
        private final AtomicInteger lost = new AtomicInteger();
        private volatile boolean active;

        /// @param every 1 loses all responses while active, 2 every second one
        ResponseLoss(int every) {
            this.every = every;
        }

        void setActive(boolean active) {
            this.active = active;
        }

        int lost() {
            return lost.get();
        }

        private boolean losesNext() {
            boolean loses = active && responses.getAndIncrement() % every == 0;
            if (loses) {
                lost.incrementAndGet();
            }
            return loses;
        }
    }

    private final NodeName node;
    private final InetSocketAddress target;
    private final ResponseLoss loss;
    private final RequestDelay delay;
    private final ServerSocket listener;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile CountDownLatch release = new CountDownLatch(0);
    private volatile boolean down;

    ClientRelay(NodeName node, InetSocketAddress target, ResponseLoss loss, RequestDelay delay) {
        this.delay = delay;
        this.node = node;
        this.target = target;
        this.loss = loss;
        try {
            listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        background(this::accept);
    }

    NodeName node() {
        return node;
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /// Delays both directions until `until` opens.
    void hold(CountDownLatch until) {
        release = until;
    }

    /// Closes all connections and refuses new ones.
    void disconnect() {
        down = true;
        sockets.forEach(ClientRelay::close);
    }

    void reconnect() {
        down = false;
    }

    private void accept() throws IOException {
        while (true) {
            var client = listener.accept();
            background(() -> relay(client));
        }
    }

    private void relay(Socket client) throws IOException, InterruptedException {
        sockets.add(client);
        try (client; var server = new Socket()) {
            if (!down) {
                server.connect(target);
                server.setTcpNoDelay(true);
                client.setTcpNoDelay(true);
                background(() -> requests(client, server));
                responses(server, client);
            }
        } finally {
            sockets.remove(client);
        }
    }

    private void requests(Socket client, Socket server) throws IOException, InterruptedException {
        try (client) {
            var in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            server.getOutputStream().write(in.readNBytes(PREFACE_BYTES));
            while (true) {
                var frame = readFrame(in);
                var held = frame[TYPE] == HEADERS_FRAME ? delay.take() : Optional.<CountDownLatch>empty();
                if (held.isPresent()) {
                    var attempt = readAttempt(frame, in);
                    client.close();
                    held.get().await();
                    // The server's side stays open until the response, because closing it would cancel the call.
                    server.getOutputStream().write(attempt);
                    delay.recordDelivery();
                    return;
                }
                release.await();
                server.getOutputStream().write(frame);
            }
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    private static byte[] readAttempt(byte[] headers, DataInputStream in) throws IOException {
        var attempt = new ByteArrayOutputStream();
        attempt.write(headers);
        for (var frame = headers; frame[TYPE] != DATA_FRAME || (frame[FLAGS] & END_STREAM) == 0;) {
            frame = readFrame(in);
            attempt.write(frame);
        }
        return attempt.toByteArray();
    }

    private static byte[] readFrame(DataInputStream in) throws IOException {
        var header = new byte[FRAME_HEADER_BYTES];
        in.readFully(header);
        int length = ByteBuffer.wrap(header).getInt() >>> 8;
        var frame = Arrays.copyOf(header, FRAME_HEADER_BYTES + length);
        in.readFully(frame, FRAME_HEADER_BYTES, length);
        return frame;
    }

    /// Only a successful call has an HTTP/2 DATA frame, so a write whose response is lost here was applied.
    private void responses(Socket server, Socket client) throws IOException, InterruptedException {
        var in = new DataInputStream(new BufferedInputStream(server.getInputStream()));
        while (true) {
            var frame = readFrame(in);
            release.await();
            if (frame[TYPE] == DATA_FRAME && loss.losesNext()) {
                return;
            }
            client.getOutputStream().write(frame);
        }
    }

    private interface SocketTask {
        void run() throws IOException, InterruptedException;
    }

    private static void background(SocketTask task) {
        Thread.ofVirtual().start(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException e) {
                // A socket was closed, which is how every task here ends. The client sees that as a failed attempt.
            }
        });
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        close(listener);
        disconnect();
    }
}
