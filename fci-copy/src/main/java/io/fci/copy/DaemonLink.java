package io.fci.copy;

import io.fci.copy.wire.CopyWire;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The copy's connection to the daemon. While that is away, the last goal stays in force.
final class DaemonLink {
    private static final long RETRY_MILLIS = 100;

    private final Path socket;
    private final Runnable wake;
    private volatile Optional<CopyGoal> goal = Optional.empty();
    private @Nullable SocketChannel connection;
    private String status = "";

    /// @param wake is run for each new goal
    DaemonLink(Path socket, Runnable wake) {
        this.socket = socket;
        this.wake = wake;
    }

    void start() {
        Thread.ofPlatform().daemon().name("daemon-link").start(() -> {
            while (true) {
                receive();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
            }
        });
    }

    Optional<CopyGoal> goal() {
        return goal;
    }

    private void receive() {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            connected(channel);
            for (var lines = new CopyWire.Lines(channel);;) {
                goal = Optional.of(CopyWire.goal(lines.next()));
                wake.run();
            }
        } catch (IOException e) {
            disconnected(e);
        }
    }

    private synchronized void connected(SocketChannel channel) throws IOException {
        connection = channel;
        CopyWire.send(channel, status);
    }

    private synchronized void disconnected(IOException why) {
        if (connection != null && goal.isPresent()) {
            System.err.println("fci-copy: lost the connection to the daemon: " + why.getMessage());
        }
        connection = null;
    }

    synchronized void send(CopyStatus next) {
        status = CopyWire.encode(next);
        try {
            if (connection != null) {
                CopyWire.send(connection, status);
            }
        } catch (IOException e) {
            disconnected(e);
        }
    }
}
