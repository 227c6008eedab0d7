package io.fci.network.connections;

/// Decides how long this node waits between two lists of its connections. For one thread.
final class ListingInterval {
    static final long MIN_MILLIS = 500;
    /// A stall during one list must not leave the report outdated for ten times as long.
    static final long MAX_MILLIS = 3_000;
    /// Clients arrive in waves, above all after a failover. A crash would then miss thousands per second of delay.
    private static final int WAVE_CONNECTIONS = 500;

    private long previousConnections;

    /// Listing many connections is slow, so it gets a tenth of a CPU unless their number is growing quickly.
    long next(long elapsedMillis, long connections) {
        boolean wave = connections - previousConnections >= WAVE_CONNECTIONS;
        previousConnections = connections;
        return wave ? MIN_MILLIS : Math.clamp(10 * elapsedMillis, MIN_MILLIS, MAX_MILLIS);
    }
}
