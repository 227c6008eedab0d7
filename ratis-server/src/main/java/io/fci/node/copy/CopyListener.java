package io.fci.node.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.wire.CopyWire;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.GroupName;
import io.fci.time.BackgroundTask;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The socket on which one copy talks to the daemon. It serves one connection at a time, and only to the copy's user.
final class CopyListener implements CopyLink {
    private static final Logger LOG = LoggerFactory.getLogger(CopyListener.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Path path;
    private final Supplier<List<String>> users;
    private final Receiver receiver;
    private final BackgroundTask task;
    private volatile @Nullable SocketChannel connection;
    private boolean warned;

    /// @param users the names or IDs of those who may connect
    CopyListener(Path directory, GroupName group, Supplier<List<String>> users, Receiver receiver,
            Consumer<Throwable> fatal) {
        // The path of a socket is too short for a group's name.
        this.path = directory.resolve(
                Long.toHexString(UUID.nameUUIDFromBytes(group.value().getBytes(UTF_8)).getLeastSignificantBits()));
        this.users = users;
        this.receiver = receiver;
        this.task = new BackgroundTask("copy-socket " + group, fatal);
    }

    @Override
    public Map<String, String> environment() {
        return Map.of(CopyWire.SOCKET_VARIABLE, path.toString());
    }

    @Override
    public void start() {
        task.start(Duration.ZERO, this::listen);
    }

    private Duration listen() throws InterruptedException {
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            Files.deleteIfExists(path);
            server.bind(UnixDomainSocketAddress.of(path));
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
            while (true) {
                try (var channel = server.accept()) {
                    serve(channel);
                }
            }
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            LOG.atLevel(warned ? Level.DEBUG : Level.ERROR).log("Cannot listen for a copy: path={} error={}", path,
                    e.toString());
            warned = true;
            return RETRY;
        }
    }

    private void serve(SocketChannel channel) throws IOException {
        var peer = channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
        if (users.get().stream().noneMatch(user -> is(peer, user))) {
            LOG.debug("Refused a connection to the socket of a copy: user={}", peer);
            return;
        }
        connection = channel;
        receiver.connected(true);
        try {
            var lines = new CopyWire.Lines(channel);
            while (true) {
                receiver.received(CopyWire.status(lines.next()));
            }
        } catch (IOException e) {
            LOG.debug("A copy has disconnected: path={} error={}", path, e.toString());
        } finally {
            connection = null;
            receiver.connected(false);
        }
    }

    private boolean is(UserPrincipal peer, String user) {
        try {
            return peer.equals(path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user));
        } catch (IOException e) {
            LOG.debug("Cannot look up the user of a copy: user={} error={}", user, e.toString());
            return false;
        }
    }

    /// If that fails the copy connects again, and gets its goal then.
    @Override
    public void send(CopyGoal goal) {
        var channel = connection;
        try {
            if (channel != null) {
                CopyWire.send(channel, CopyWire.encode(goal));
            }
        } catch (IOException e) {
            LOG.debug("Cannot send its goal to a copy: path={} error={}", path, e.toString());
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
