package io.fci.consensus.ratis.workaround;

import io.fci.transport.TcpPorts;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Notices that a machine which was away takes connections again. Each knock is a new connection: one that began in vain repeats itself
/// ever more seldom.
///
/// Only the change says anything. Who takes connections from the beginning and does not answer is busy, or stands still.
public final class Knocking {
    private static final Duration LIMIT = Duration.ofMillis(500);

    private enum Seen {
        NOTHING, AWAY, THERE
    }

    private final InetSocketAddress address;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private volatile Seen seen = Seen.NOTHING;

    public Knocking(InetSocketAddress address) {
        this.address = address;
    }

    /// Whether the last connection attempt of this silence failed.
    public boolean isAway() {
        return seen == Seen.AWAY;
    }

    /// Whether the machine has accepted a connection during this silence.
    boolean isThere() {
        return seen == Seen.THERE;
    }

    /// The next silence is another one.
    public void forget() {
        seen = Seen.NOTHING;
    }

    /// Called often while the peer is silent; returns at once.
    ///
    /// @param back called on a thread of its own, once in a silence
    public void knock(Runnable back) {
        if (seen == Seen.THERE || !underWay.compareAndSet(false, true)) {
            return;
        }
        Thread.ofVirtual().name("knock-" + address).start(() -> {
            try {
                boolean returned = seen == Seen.AWAY;
                seen = TcpPorts.accepts(address, LIMIT) ? Seen.THERE : Seen.AWAY;
                if (returned && seen == Seen.THERE) {
                    back.run();
                }
            } finally {
                underWay.set(false);
            }
        });
    }
}
