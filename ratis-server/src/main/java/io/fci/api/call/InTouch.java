package io.fci.api.call;

import java.time.Duration;

/// Whether this node is in touch with a majority, for those who should not notice an election. For one thread.
public final class InTouch {
    /// An election is over sooner, also on a busy machine.
    private static final Duration ELECTION = Duration.ofSeconds(2);

    private final Consensus consensus;
    private long lastNanos;

    public InTouch(Consensus consensus, long nowNanos) {
        this.consensus = consensus;
        this.lastNanos = nowNanos;
    }

    public boolean look(long nowNanos) {
        if (!consensus.cutOff()) {
            lastNanos = nowNanos;
        }
        return nowNanos - lastNanos <= ELECTION.toNanos();
    }
}
