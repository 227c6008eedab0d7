package io.fci.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The connections of a client, opened on demand. Each endpoint has its own, because a shared channel would hide which
/// node failed. Calls share one connection. Streams and long polls use others, so they never make a call wait.
/// Thread-safe.
final class Channels implements AutoCloseable {
    /// A node's limit. gRPC queues further streams without any sign.
    private static final int MAX_STREAMS_PER_CONNECTION = 100;

    /// A channel that is not ready after this time, or after a longer connect timeout, starts over with a new socket.
    /// That aborts its handshake, which can take seconds in a cold JVM. Netty allows a TLS handshake the same time.
    private static final long MIN_RESET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final List<Endpoint> endpoints;
    private final Transport transport;
    private final List<Connection> connections = new ArrayList<>();
    private boolean closed;

    enum Lane {
        CALLS, STREAMS
    }

    Channels(List<Endpoint> endpoints, Transport transport) {
        this.endpoints = endpoints;
        this.transport = transport;
        // Reports a missing transport, unsupported credentials or a malformed host now, not during a failover.
        try {
            for (int index = 0; index < endpoints.size(); index++) {
                connections.add(new Connection(index, Lane.CALLS));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    int count() {
        return endpoints.size();
    }

    Endpoint endpoint(int index) {
        return endpoints.get(index);
    }

    Transport transport() {
        return transport;
    }

    /// Reserves room for one gRPC call, until [#release].
    synchronized Connection acquire(int index, Lane lane) {
        if (closed) {
            throw new ClientClosedException();
        }
        for (var connection : connections) {
            if (connection.index == index && connection.lane == lane
                    && (lane == Lane.CALLS || connection.users < MAX_STREAMS_PER_CONNECTION)) {
                connection.users++;
                return connection;
            }
        }
        var added = new Connection(index, lane);
        added.users++;
        connections.add(added);
        return added;
    }

    synchronized void release(Connection connection) {
        connection.users--;
    }

    @Override
    public void close() {
        List<Connection> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(connections);
        }
        open.forEach(connection -> connection.grpc.shutdownNow());
    }

    final class Connection {
        private final int index;
        private final Lane lane;
        private final ManagedChannel grpc;
        private int users;
        private volatile long connectingSince = System.nanoTime();

        private Connection(int index, Lane lane) {
            this.index = index;
            this.lane = lane;
            this.grpc = transport.open(endpoints.get(index));
        }

        ManagedChannel grpc() {
            return grpc;
        }

        /// Makes a broken channel reconnect now. By itself, gRPC waits up to two minutes after a failure, and the kernel
        /// repeats an unanswered SYN at ever longer intervals.
        ///
        /// @return whether the channel is connected already
        boolean prepare() {
            var state = grpc.getState(false);
            long now = System.nanoTime();
            if (state == ConnectivityState.READY || state == ConnectivityState.IDLE) {
                connectingSince = now;
            } else if (now - connectingSince > Math.max(MIN_RESET_NANOS, transport.connectTimeout().toNanos())) {
                connectingSince = now;
                grpc.enterIdle();
            } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
                grpc.resetConnectBackoff();
            }
            return state == ConnectivityState.READY;
        }
    }
}
