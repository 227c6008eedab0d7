package io.fci.copy.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.wire.CopyWire;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/// Sees the file operations of a copy's processes before they happen, one at a time. `node.c` is the other side.
public final class DiskMonitor implements AutoCloseable {
    private final ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Path socket;
    private final Path disk;
    private final Observer observer;
    private final List<SocketChannel> held = new CopyOnWriteArrayList<>();
    private final BackgroundJob<Void> job;

    interface Observer {
        /// No other operation runs meanwhile.
        ///
        /// @return whether the process has to wait until the monitor is closed
        boolean holds(DiskStep step) throws Exception;

        /// The volume probe runs at arbitrary times and changes no data, so it is no step.
        default boolean holdsProbe() {
            return false;
        }
    }

    DiskMonitor(Path socket, Path disk, Observer observer) throws IOException {
        this.socket = socket;
        this.disk = disk;
        this.observer = observer;
        listener.bind(UnixDomainSocketAddress.of(socket));
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
        job = new BackgroundJob<>(() -> {
            try (listener) {
                while (true) {
                    serve(listener.accept());
                }
            } catch (ClosedChannelException e) {
                return null;
            }
        }, () -> {});
    }

    public void awaitHeld() throws Exception {
        Await.until("a process reaches the step that is held", () -> !held.isEmpty());
    }

    private void serve(SocketChannel connection) throws Exception {
        try {
            var line = new CopyWire.Lines(connection).next();
            var step = parse(line);
            if (line.contains("/fci.probe") ? observer.holdsProbe() : step.isPresent() && observer.holds(step.get())) {
                held.add(connection);
            } else {
                connection.shutdownOutput();
                connection.read(ByteBuffer.allocate(1));
            }
        } catch (EOFException | SocketException e) {
            // The process was killed.
        } finally {
            if (!held.contains(connection)) {
                connection.close();
            }
        }
    }

    /// Empty for an operation that cannot change the disk.
    private Optional<DiskStep> parse(String line) {
        var fields = line.split("\t", -1);
        var operation = DiskStep.Operation.valueOf(fields[1]);
        var path = Path.of(fields[2]).resolve(fields[3]).normalize();
        var target = Path.of(fields[2]).resolve(fields[4]).normalize();
        if (!target.startsWith(disk)
                || operation != DiskStep.Operation.WRITE && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        return Optional.of(new DiskStep(fields[0], operation, disk.relativize(path).toString(),
                disk.relativize(target).toString()));
    }

    /// Lets the held processes continue.
    @Override
    public void close() throws IOException {
        Files.delete(socket);
        listener.close();
        assertDoesNotThrow(() -> {
            Await.until("the disk monitor ends", job::isDone);
            job.result();
        });
        for (var connection : held) {
            connection.close();
        }
    }
}
