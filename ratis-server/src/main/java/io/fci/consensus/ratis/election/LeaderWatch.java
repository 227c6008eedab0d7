package io.fci.consensus.ratis.election;

import io.fci.consensus.Journal.Leadership;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices that this node hears of no leader for long, and does something about it.
///
/// New connections ([Reconnecting]) do not mend a leader whose packets to this node alone are dropped. Then this node
/// campaigns in vain, because its votes are refused by whoever hears that leader. So the leader is asked to have another one
/// elected. Where there is no leader, or none that can be reached, nothing happens. Each attempt that does not help doubles
/// the wait for the next one, since every election costs the others some milliseconds without a leader. A node that has lost its log
/// does the same while it catches up.
///
/// Called by one thread, which must not mind to be blocked for seconds.
public final class LeaderWatch implements Runnable {
    public static final long EVERY_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration MOST_PATIENCE = Duration.ofMinutes(10);

    /// An attempt to be fed again.
    public interface Remedy {
        /// True: a leader's log arrives here.
        boolean tried() throws InterruptedException;
    }

    private final Supplier<Leadership> leadership;
    private final Remedy remedy;
    private final Clock clock;
    private long fedAt;
    private Duration patience = PATIENCE;

    public LeaderWatch(Supplier<Leadership> leadership, Remedy remedy, Clock clock) {
        this.leadership = leadership;
        this.remedy = remedy;
        this.clock = clock;
        this.fedAt = clock.monotonicNanos();
    }

    @Override
    public void run() {
        long now = clock.monotonicNanos();
        if (fed(leadership.get())) {
            fedAt = now;
            patience = PATIENCE;
            return;
        }
        if (now - fedAt < patience.toNanos()) {
            return;
        }
        try {
            if (remedy.tried()) {
                LOG.warn("Contact with a leader restored: outage_s={}", (now - fedAt) / 1_000_000_000);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        fedAt = clock.monotonicNanos();
        patience = patience.multipliedBy(2).compareTo(MOST_PATIENCE) < 0 ? patience.multipliedBy(2) : MOST_PATIENCE;
    }

    /// A leader needs nobody; a follower hears its leader several times in a second.
    private static boolean fed(Leadership seen) {
        return seen.mine() || seen.leader().isPresent() && seen.heardMillisAgo() >= 0
                && seen.heardMillisAgo() < PATIENCE.toMillis();
    }
}
