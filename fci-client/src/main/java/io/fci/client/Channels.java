package io.fci.client;

import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// One channel per endpoint, and which one calls go to: the same until it fails, because one node answers all. Safe for
/// use by any thread. A single channel over all endpoints would hide behind its own back-off which node failed.
final class Channels implements AutoCloseable {
    private final List<Channel> channels;
    private final AtomicInteger present = new AtomicInteger();

    /// @param index position in the list of endpoints
    record Channel(int index, Endpoint endpoint, ManagedChannel grpc) {}

    Channels(List<Endpoint> endpoints, Transport transport) {
        var list = new java.util.ArrayList<Channel>();
        for (var endpoint : endpoints) {
            list.add(new Channel(list.size(), endpoint, transport.open(endpoint)));
        }
        channels = List.copyOf(list);
    }

    int count() {
        return channels.size();
    }

    Channel present() {
        return channels.get(present.get());
    }

    /// Calls go to the next endpoint from now on, unless somebody has moved on already.
    void moveOn(Channel failed) {
        int next = (failed.index() + 1) % channels.size();
        if (present.compareAndSet(failed.index(), next)) {
            // Else the channel would fail calls at once for up to two minutes after an early failure, without trying.
            channels.get(next).grpc().resetConnectBackoff();
        }
    }

    @Override
    public void close() {
        channels.forEach(c -> c.grpc().shutdownNow());
    }
}
