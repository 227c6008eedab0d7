package io.fci.client;

import java.util.concurrent.atomic.AtomicReference;

/// A position in the changing list of endpoints that advances on failure. Thread-safe.
final class EndpointCursor {
    private final Channels channels;
    private final AtomicReference<Endpoint> current;

    EndpointCursor(Channels channels, Endpoint first) {
        this.channels = channels;
        this.current = new AtomicReference<>(first);
    }

    /// May have left the list; it is used until it fails.
    Endpoint current() {
        return current.get();
    }

    /// Does nothing if another call has already left the failed endpoint.
    void advanceFrom(Endpoint failed) {
        channels.resolveNames();
        var endpoints = channels.endpoints();
        var next = endpoints.get((endpoints.indexOf(failed) + 1) % endpoints.size());
        current.updateAndGet(endpoint -> endpoint.equals(failed) ? next : endpoint);
    }

    EndpointCursor copy() {
        return new EndpointCursor(channels, current());
    }
}
