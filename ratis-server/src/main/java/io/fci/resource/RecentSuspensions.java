package io.fci.resource;

import io.fci.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/// When this node's groups were frozen lately, to tell which timers of systemd ran out because of that. Thread-safe.
public final class RecentSuspensions {
    private static final int MAX_REPORTS = 32;
    /// A thawed service may need this long to send its overdue keepalive on a busy machine.
    private static final Duration MAX_RECOVERY = Duration.ofSeconds(5);

    private final Clock clock;
    private final Deque<Suspension> newestFirst = new ArrayDeque<>();

    private record Suspension(long endNanos, Duration length) {
        /// A suspension takes no more from a timer than its own length.
        boolean explains(long nanos) {
            long afterEnd = nanos - endNanos;
            return afterEnd >= -length.toNanos() && afterEnd <= Math.min(length.toNanos(), MAX_RECOVERY.toNanos());
        }
    }

    /// @param clock one that keeps running during a suspension, as systemd's does
    RecentSuspensions(Clock clock) {
        this.clock = clock;
    }

    /// A suspension has lasted this long until now.
    public synchronized void add(Duration length) {
        newestFirst.addFirst(new Suspension(clock.monotonicNanos(), length));
        if (newestFirst.size() > MAX_REPORTS) {
            newestFirst.removeLast();
        }
    }

    synchronized boolean isEmpty() {
        return newestFirst.isEmpty();
    }

    /// The length of the suspension during or just after which a timer ran out.
    ///
    /// @param expiredNanos by the clock; empty: now
    synchronized Optional<Duration> explaining(Optional<Long> expiredNanos) {
        long nanos = expiredNanos.orElseGet(clock::monotonicNanos);
        return newestFirst.stream().filter(each -> each.explains(nanos)).map(Suspension::length).findFirst();
    }
}
