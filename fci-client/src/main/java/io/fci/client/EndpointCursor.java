package io.fci.client;

import java.util.concurrent.atomic.AtomicInteger;

/// A position in the list of endpoints that advances on failure. Thread-safe.
final class EndpointCursor {
    private final int count;
    private final AtomicInteger current;

    EndpointCursor(int count, int first) {
        this.count = count;
        this.current = new AtomicInteger(first);
    }

    int current() {
        return current.get();
    }

    /// Does nothing if another call has already left the failed endpoint.
    void advanceFrom(int failed) {
        current.compareAndSet(failed, (failed + 1) % count);
    }

    EndpointCursor copy() {
        return new EndpointCursor(count, current());
    }
}
