package io.fci.copy.driver;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;

/// A connection to a server's Unix socket, with a timeout for each wait. An interrupt ends the wait too.
public final class LocalConnection implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    /// A pause of this process uses up only one slice of a timeout.
    private static final int SLICES = 10;

    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    private final Selector selector = Selector.open();
    private final ByteBuffer input = ByteBuffer.allocate(8 << 10).flip();
    private final Duration timeout;

    public static final class NoResponse extends IOException {
        private static final long serialVersionUID = 1L;

        NoResponse(Duration timeout) {
            super("no response within " + timeout.toSeconds() + " s");
        }
    }

    public LocalConnection(Path socket, Duration timeout) throws IOException {
        this.timeout = timeout;
        try {
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
                await(SelectionKey.OP_CONNECT);
                channel.finishConnect();
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    public void write(byte[] bytes) throws IOException {
        var buffer = ByteBuffer.wrap(bytes);
        for (channel.write(buffer); buffer.hasRemaining(); channel.write(buffer)) {
            await(SelectionKey.OP_WRITE);
        }
    }

    public byte[] read(int count) throws IOException {
        if (count < 0 || count > MAX_MESSAGE_BYTES) {
            throw new IOException("the server sent a message of " + count + " bytes");
        }
        var bytes = new byte[count];
        for (int done = 0; done < count;) {
            awaitInput();
            int part = Math.min(count - done, input.remaining());
            input.get(bytes, done, part);
            done += part;
        }
        return bytes;
    }

    /// Without its end.
    public String readLine() throws IOException {
        var line = new StringBuilder();
        for (awaitInput(); line.length() < MAX_MESSAGE_BYTES; awaitInput()) {
            char next = (char) (input.get() & 0xff);
            if (next == '\n') {
                return line.toString().stripTrailing();
            }
            line.append(next);
        }
        throw new IOException("the server sent a line that is too long");
    }

    /// Consumes nothing, so it can be repeated after a timeout.
    public void awaitInput() throws IOException {
        while (!input.hasRemaining()) {
            await(SelectionKey.OP_READ);
            int count = channel.read(input.clear());
            input.flip();
            if (count < 0) {
                throw new EOFException("the server closed the connection");
            }
        }
    }

    private void await(int operation) throws IOException {
        channel.register(selector, operation);
        selector.selectedKeys().clear();
        for (int slice = 0; slice < SLICES; slice++) {
            if (selector.select(timeout.toMillis() / SLICES) > 0) {
                return;
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("cancelled");
            }
        }
        throw new NoResponse(timeout);
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }
}
