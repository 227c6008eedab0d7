package io.fci.acceptance.workloads;

import io.fci.acceptance.safety.Span;
import io.fci.acceptance.safety.Witness;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The clients of a service during one row.
interface Clients extends AutoCloseable {
    record Writes(long acknowledged, long lost) {}

    /// @param outage the longest time for which one group served no request
    /// @param writes empty for a service without data
    /// @param activity when each node acted, by group
    record Report(Duration outage, Optional<Writes> writes, Map<String, List<Span>> activity) {}

    /// Waits until every group has served a request at least this long from now.
    void awaitServiceAfter(Duration delay);

    /// The witnesses that must appear in the activity of every group.
    Set<Witness> witnesses();

    /// Stops the clients. The service must be available.
    Report end();

    @Override
    void close();
}
