package io.fci.transport.guard;

import io.fci.guard.protocol.ToDaemon;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The timeout extensions that the guard has reported and that have not expired. Thread-safe.
final class ExtendedTimeouts {
    /// Covers the delay of the guard's next report, and of the news that the program has finished.
    private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

    private record Key(String group, long epoch, String resource) {}

    private final Map<Key, Long> deadlines = new HashMap<>();

    /// @return how long the program may take from now on; zero if the extension is withdrawn
    synchronized Duration update(ToDaemon.TimeoutExtended report, long nanos) {
        deadlines.values().removeIf(deadline -> deadline - nanos <= 0);
        var granted = REPORT_DELAY.plusMillis(report.millis());
        deadlines.put(new Key(report.group(), report.epoch(), report.resource()), nanos + granted.toNanos());
        return report.millis() == 0 ? Duration.ZERO : granted;
    }

    synchronized Duration remaining(GroupClaim claim, String resource, long nanos) {
        long deadline = deadlines.getOrDefault(new Key(claim.group(), claim.epoch(), resource), nanos);
        return Duration.ofNanos(Math.max(0, deadline - nanos));
    }
}
