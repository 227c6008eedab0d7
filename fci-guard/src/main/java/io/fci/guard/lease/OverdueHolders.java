package io.fci.guard.lease;

import io.fci.guard.protocol.ToDaemon;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Finds the holders whose renewals have stopped, early enough for the daemon to prepare a takeover. It only reads the
/// [Acceptor], and no lease depends on it.
public final class OverdueHolders {

    /// With a slow profile, earlier preparations would be out of date by the takeover.
    private static final long MAX_LEAD_NANOS = 300_000_000;

    /// By holder, the time of the renewal after which it was reported.
    private final Map<String, Long> reported = new HashMap<>();

    /// Reports each holder once per gap in its renewals.
    public void check(Acceptor acceptor, long now, Consumer<ToDaemon.Overdue> report) {
        if (!reported.isEmpty()) {
            reported.keySet().retainAll(acceptor.watches().keySet());
        }
        for (var entry : acceptor.watches().entrySet()) {
            var watch = entry.getValue();
            long lead = Math.min(MAX_LEAD_NANOS, watch.waitNanos() * 3 / 5);
            if (watch.heard().isPresent() && !watch.over() && watch.ranOut(now + lead)) {
                Long previous = reported.put(entry.getKey(), watch.processedNanos());
                if (previous == null || previous != watch.processedNanos()) {
                    report.accept(new ToDaemon.Overdue(entry.getKey()));
                }
            }
        }
    }
}
