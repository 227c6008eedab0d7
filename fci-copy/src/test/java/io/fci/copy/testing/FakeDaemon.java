package io.fci.copy.testing;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.wire.CopyWire;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The daemon's end of the connection to one run of `fci-copy`. It keeps every status.
final class FakeDaemon {
    final List<CopyStatus> statuses = new CopyOnWriteArrayList<>();
    private final SocketChannel connection;
    private final BackgroundJob<Void> reader;

    FakeDaemon(SocketChannel connection) {
        this.connection = connection;
        reader = new BackgroundJob<>(() -> {
            for (var lines = new CopyWire.Lines(connection);;) {
                statuses.add(CopyWire.status(lines.next()));
            }
        }, () -> {});
    }

    void send(CopyGoal goal) throws IOException {
        CopyWire.send(connection, CopyWire.encode(goal));
    }

    boolean isConnected() {
        return !reader.isDone();
    }

    void close() throws IOException {
        connection.close();
    }
}
