package io.fci.guard;

import io.fci.guard.executor.GuardExecutor;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Frames;
import io.fci.guard.protocol.GuardCodec;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.protocol.ToGuard;
import io.fci.guard.protocol.WireException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/// `<run>/guard.sock`, which only the daemon's user may open: one thread accepts, one per connection reads. The newest
/// connection that said hello commands; what an older one still sends is not obeyed.
final class DaemonSocket {
    private static final int CONNECTIONS = 8;

    private final Path path;
    private final boolean witness;
    private final ServerSocketChannel server;
    private final LeaseLoop lease;
    private final GuardExecutor executor;
    private final OrderlyEnd end;
    private final ToDaemon.Welcome welcome;
    private final Log log;
    private final Semaphore connections = new Semaphore(CONNECTIONS);
    private final AtomicReference<DaemonLine> newest;
    private final AtomicBoolean daemonSeen;

    /// @param newest where the line that commands is put, for whoever has events for the daemon
    /// @param daemonSeen set when a daemon says hello, and cleared when it gives up
    DaemonSocket(Settings settings, LeaseLoop lease, GuardExecutor executor, OrderlyEnd end,
            ToDaemon.Welcome welcome, AtomicReference<DaemonLine> newest, AtomicBoolean daemonSeen,
            Log log) throws IOException {
        this.path = settings.run().resolve("guard.sock");
        this.witness = settings.witness();
        this.lease = lease;
        this.executor = executor;
        this.end = end;
        this.welcome = welcome;
        this.newest = newest;
        this.daemonSeen = daemonSeen;
        this.log = log;
        Files.deleteIfExists(path);
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(path));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
        if (settings.daemonUid().isPresent()) {
            Files.setAttribute(path, "unix:uid", settings.daemonUid().getAsInt());
        }
        if (!witness) {
            prepareCopySockets(settings);
        }
    }

    /// The daemon listens there for the copies of replicated data, which run as other users.
    private static void prepareCopySockets(Settings settings) throws IOException {
        var directory = Files.createDirectories(settings.run().resolve("copies"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        if (settings.daemonUid().isPresent()) {
            Files.setAttribute(directory, "unix:uid", settings.daemonUid().getAsInt());
        }
    }

    void start() {
        Thread.ofPlatform().daemon().name("socket").start(this::accept);
    }

    private void accept() {
        while (true) {
            try {
                connections.acquire();
                var channel = server.accept();
                Thread.ofPlatform().daemon().name("from daemon").start(() -> serve(channel));
            } catch (IOException e) {
                connections.release();
                log.warn("Cannot accept a daemon connection", "socket", path, "error", e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void serve(SocketChannel channel) {
        var line = new DaemonLine(channel, welcome, log);
        String why;
        try {
            hello(line);
            while (true) {
                obey(line, GuardCodec.decode(Frames.read(channel)));
            }
        } catch (IOException | WireException e) {
            why = String.valueOf(e.getMessage());
        } finally {
            connections.release();
        }
        line.close(why);
        newest.compareAndSet(line, null);
        lease.tell(new LeaseOrder.Disconnected(line, why));
    }

    private void hello(DaemonLine line) throws IOException, WireException {
        if (!(GuardCodec.decode(Frames.read(line.channel())) instanceof ToGuard.Hello hello)) {
            throw new WireException("the first message is not a hello");
        }
        if (hello.version() != Frames.VERSION) {
            throw new WireException("the daemon uses protocol version " + hello.version() + " and the guard "
                    + Frames.VERSION + ": they are from different releases");
        }
        line.heard();
        daemonSeen.set(true);
        newest.set(line);
        tell(new LeaseOrder.Connected(line));
    }

    private void obey(DaemonLine line, ToGuard message) throws IOException, WireException {
        line.heard();
        switch (message) {
            case ToGuard.Hello _ -> throw new WireException("a second hello");
            case ToGuard.Heartbeat _ -> {
                return;
            }
            case ToGuard.View m -> {
                lease.prepare(m.roster());
                tell(new LeaseOrder.View(line, m.roster()));
            }
            case ToGuard.Ask m -> tell(new LeaseOrder.Ask(line, m.node(), m.incarnation()));
            case ToGuard.Keep m -> {
                if (newest.get() == line) {
                    executor.keep(m);
                }
            }
            case ToGuard.Emptied _ -> end.emptied(line);
            case ToGuard.GiveUp m -> {
                if (newest.get() == line) {
                    daemonSeen.set(false);
                }
                tell(new LeaseOrder.GiveUp(line, m.reason(), m.why()));
            }
            case ToGuard.Unavailable m -> tell(new LeaseOrder.Unavailable(line, m.reason(), m.why()));
            case ToGuard.Available _ -> tell(new LeaseOrder.Available(line));
            case ToGuard.Unpark m -> tell(new LeaseOrder.Unpark(line, m));
            case ToGuard.HandOver m -> tell(new LeaseOrder.HandOver(line, m.node(), m.group()));
            case ToGuard.Request m when witness && needsHost(m.request()) -> line.send(new ToDaemon.Reply(m.id(),
                    new HandsAnswer.Refused(HandsReason.INVALID, "this node is a witness and runs no resources",
                            Map.of())));
            case ToGuard.Request(var id, HandsRequest.Adopt adopt) -> {
                lease.prepare(adopt.roster());
                tell(new LeaseOrder.Adopt(line, adopt, answer -> line.send(new ToDaemon.Reply(id, answer))));
            }
            // A daemon whose connection has ended is not current either.
            case ToGuard.Request(var id, var request) ->
                executor.perform(request, () -> newest.get() == line, answer -> reply(line, id, answer));
        }
    }

    private void reply(DaemonLine line, long id, HandsAnswer answer) {
        if (answer instanceof HandsAnswer.TakenOver page && !page.more()) {
            lease.tell(new LeaseOrder.TookOver(line));
        }
        line.send(new ToDaemon.Reply(id, answer));
    }

    /// A witness only holds a lease, which its next daemon takes over.
    private static boolean needsHost(HandsRequest request) {
        return !(request instanceof HandsRequest.Adopt || request instanceof HandsRequest.TakeOver);
    }

    private void tell(LeaseOrder order) throws IOException {
        if (!lease.tell(order)) {
            throw new IOException("the lease thread is not accepting requests");
        }
    }
}
