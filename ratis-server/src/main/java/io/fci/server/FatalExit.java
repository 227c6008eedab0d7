package io.fci.server;

import io.fci.consensus.ratis.RaftJournal;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.guard.protocol.Frames;
import io.fci.guard.protocol.GuardCodec;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToGuard;
import io.fci.network.members.NodeRemoved;
import io.fci.node.NodeLife;
import io.fci.transport.guard.GuardLink;
import java.io.IOException;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How a daemon that cannot go on ends itself. A replica or a loop that stands still must not look alive.
///
/// What it ends for may be a disk that stands still, and its log may be written there. So each step is bounded, the first one
/// is the one that counts for the groups, and the process falls silent before it ends: the kernel may not let it.
final class FatalExit {
    private static final Logger LOG = LoggerFactory.getLogger(FatalExit.class);
    private static final int SOFTWARE = 70;
    private static final int AGAIN = 75;
    private static final int CONFIG = 78;
    private static final long LINE_MILLIS = 200;
    private static final long LEAVING_MILLIS = 2_500;

    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile Optional<GuardLink> guard = Optional.empty();
    private volatile Optional<RaftJournal> journal = Optional.empty();

    /// @param link its guard starts a new daemon when it is closed
    /// @param replica has the others told why this node ends
    void of(GuardLink link, RaftJournal replica) {
        guard = Optional.of(link);
        journal = Optional.of(replica);
    }

    /// Does not return.
    void because(Throwable why) {
        if (!begun.compareAndSet(false, true)) {
            park();
        }
        guard.ifPresent(link -> leave(link, why));
        within(LINE_MILLIS, () -> say(why));
        if (why instanceof Fatal.Ended) {
            journal.ifPresent(replica -> within(LEAVING_MILLIS, () -> replica.leave(why.getMessage())));
        }
        try {
            OpenSockets.end();
        } catch (IOException e) {
            within(LINE_MILLIS, () -> LOG.warn("Could not close sockets before exiting: error={}", e.getMessage()));
        }
        Runtime.getRuntime().halt(switch (why) {
            case NodeLife.Superseded _ -> AGAIN;
            case NodeRemoved _ -> CONFIG;
            default -> SOFTWARE;
        });
    }

    /// The groups keep running, except on a removed node. The guard waits for the next daemon, unless that one would
    /// fail in the same way: then the leader may move the groups at once.
    private static void leave(GuardLink link, Throwable why) {
        switch (why) {
            case NodeRemoved _ -> link.giveUp(LeaseLossReason.REMOVED, why.getMessage());
            case Fatal.Ended ended when ended.kind() == Fatal.Kind.REMOVED ->
                link.giveUp(LeaseLossReason.REMOVED, why.getMessage());
            case Fatal.Ended ended -> link.closeUnavailable(reason(ended.kind()), why.getMessage());
            default -> link.close();
        }
    }

    /// For a daemon that finds at its start that its node was removed. The one before may have ended without saying so,
    /// and the guard would keep its groups running.
    static void giveUpAtStart(Path socket, String why) {
        if (!Files.exists(socket)) {
            return;
        }
        within(LEAVING_MILLIS, () -> {
            try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
                Frames.write(channel,
                        GuardCodec.encode(new ToGuard.Hello(Frames.VERSION, ProcessHandle.current().pid())));
                Frames.write(channel, GuardCodec.encode(new ToGuard.GiveUp(LeaseLossReason.REMOVED, why)));
                channel.shutdownOutput();
                // Closing with unread input would reset the connection before the guard has read the request.
                Channels.newInputStream(channel).transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                StartupError.print("fcid: cannot tell the guard at " + socket + ": " + e.getMessage());
            }
        });
    }

    private static LeaseLossReason reason(Fatal.Kind kind) {
        return switch (kind) {
            case REPLICA_FAILED -> LeaseLossReason.DAEMON_FAILED;
            case DISK_STALLED -> LeaseLossReason.LOG_DISK_STALLED;
            case DISK_FULL -> LeaseLossReason.LOG_DISK_FULL;
            case DISK_FAILED -> LeaseLossReason.LOG_DISK_FAILED;
            case REMOVED -> LeaseLossReason.REMOVED;
        };
    }

    private static void say(Throwable why) {
        if (why instanceof NodeLife.Superseded) {
            LOG.error("Daemon replaced by a newer one; exiting: reason={}", why.getMessage());
        } else if (why instanceof Fatal.Ended || why instanceof NodeRemoved) {
            LOG.error("Daemon exiting: error={}", why.getMessage());
        } else {
            LOG.error("Daemon exiting: error={}", why.getMessage(), why);
        }
    }

    private static void within(long millis, Runnable step) {
        try {
            Thread.ofPlatform().daemon().name("ending").start(step).join(millis);
        } catch (InterruptedException e) {
            // It ends all the same, and the other steps are as short.
            Thread.currentThread().interrupt();
        }
    }

    /// Somebody else ends the process already.
    private static void park() {
        while (true) {
            try {
                Thread.sleep(LEAVING_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
        }
    }
}
