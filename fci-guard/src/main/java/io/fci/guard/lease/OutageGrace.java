package io.fci.guard.lease;

import java.util.Map;
import java.util.TreeMap;

/// Keeps an acceptor from suspecting holders after an outage that it shared with them.
///
/// An acceptor that hears no quorum cannot tell a lost holder from a pause of the network or of all machines. It sends
/// neither SILENT nor ATTEST until it has heard a quorum again for [#GRACE_NANOS], because links heal one by one. That
/// only delays a suspicion, so safety does not depend on it. An ordinary host loss leaves a quorum and gets no grace.
public final class OutageGrace {
    /// ARP retries alone delay traffic by up to a second after a link heals.
    public static final long GRACE_NANOS = 2_000_000_000L;
    /// A flapping quorum must not protect a dead holder forever. Only time with a quorum counts.
    public static final long MAX_TOTAL_NANOS = 3 * GRACE_NANOS;

    /// By holder, [#quorumNanos] at its last renewal.
    private final Map<String, long[]> renewed = new TreeMap<>();
    private long lastQuorum = Long.MIN_VALUE;
    private long graceUntil = Long.MIN_VALUE;
    /// The total time with a quorum.
    private long quorumNanos;

    /// @param heard the latest time at which a quorum was heard
    /// @param gapNanos a gap of this length counts as an outage
    public void quorumHeard(long heard, long gapNanos) {
        if (heard <= lastQuorum) {
            return;
        }
        if (lastQuorum <= heard - gapNanos) {
            graceUntil = heard + GRACE_NANOS;
        } else {
            quorumNanos += heard - lastQuorum;
        }
        lastQuorum = heard;
    }

    public void renewed(String holder) {
        renewed.computeIfAbsent(holder, _ -> new long[1])[0] = quorumNanos;
    }

    /// Whether the acceptor must not suspect the holder now.
    public boolean protects(long now, String holder, long gapNanos) {
        if (lastQuorum <= now - gapNanos) {
            return true;
        }
        return now < graceUntil
                && quorumNanos - renewed.computeIfAbsent(holder, _ -> new long[]{quorumNanos})[0] < MAX_TOTAL_NANOS;
    }

    long lastQuorum() {
        return lastQuorum;
    }

    void retain(Acceptor acceptor) {
        renewed.keySet().retainAll(acceptor.watches().keySet());
    }
}
