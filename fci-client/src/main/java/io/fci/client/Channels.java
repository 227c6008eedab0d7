package io.fci.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;

/// The connections of a client, opened on demand. Each endpoint has its own, because a shared channel would hide which
/// node failed. Calls share one connection. Streams and long polls use others, so they never make a call wait.
/// Thread-safe.
final class Channels implements AutoCloseable {
    /// A node's limit. gRPC queues further streams without any sign.
    private static final int MAX_STREAMS_PER_CONNECTION = 100;

    /// After this many connect timeouts without success, a channel starts over with a new socket.
    private static final int TIMEOUTS_BEFORE_RESET = 3;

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
        // Reports a missing transport or unsupported credentials when the client is built.
        connections.add(new Connection(0, Lane.CALLS));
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
            } else if (now - connectingSince > TIMEOUTS_BEFORE_RESET * transport.connectTimeout().toNanos()) {
                connectingSince = now;
                grpc.enterIdle();
            } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
                grpc.resetConnectBackoff();
            }
            return state == ConnectivityState.READY;
        }
    }
}
