package io.fci.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The connections of a client, opened on demand. Each endpoint has its own, because a shared channel would hide which
/// node failed. Calls share one connection. Streams and long polls use others, so they never make a call wait.
/// Thread-safe.
final class Channels implements AutoCloseable {
    /// Within the limit of a node of any release. gRPC queues further streams without any sign.
    private static final int MAX_STREAMS_PER_CONNECTION = 100;

    /// A channel that is not ready after this time, or after a longer connect timeout, starts over with a new socket.
    /// That aborts its handshake, which can take seconds in a cold JVM. Netty allows a TLS handshake the same time.
    private static final long MIN_RESET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final List<Endpoint> configured;
    private final TransportSettings transport;
    private final List<Connection> connections = new ArrayList<>();
    private final List<ResolvedName> names;
    private List<Endpoint> discovered = List.of();
    private volatile List<Endpoint> endpoints;
    private boolean used;
    private boolean closed;

    enum Lane {
        CALLS, STREAMS
    }

    Channels(List<Endpoint> configured, TransportSettings transport, ResolvedName.Lookup lookup) {
        this.configured = configured.stream().distinct().toList();
        this.endpoints = this.configured;
        this.transport = transport;
        this.names = this.configured.stream().filter(endpoint -> !endpoint.isLiteral())
                .map(name -> new ResolvedName(name, lookup, this::relist)).toList();
        // Reports a missing transport, unsupported credentials or a malformed host now, not during a failover.
        try {
            for (var endpoint : endpoints) {
                connections.add(new Connection(endpoint, Lane.CALLS));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    List<Endpoint> configured() {
        return configured;
    }

    /// The configured endpoints, the addresses of their host names, then the discovered endpoints. Never empty.
    List<Endpoint> endpoints() {
        return endpoints;
    }

    /// The configured endpoints always stay: they may be host names or proxies, which the cluster does not know.
    void setDiscovered(List<Endpoint> members) {
        synchronized (this) {
            discovered = members;
        }
        relist();
    }

    private void relist() {
        synchronized (this) {
            var addresses = names.stream().flatMap(name -> name.endpoints().stream()).toList();
            endpoints = Stream.of(configured, addresses, discovered).flatMap(List::stream).distinct().toList();
        }
        closeUnlisted();
    }

    /// Looks the host names up again, in the background.
    void resolveNames() {
        names.forEach(ResolvedName::refresh);
    }

    /// Whether no endpoint is left that could give a better answer. An address of a host name need not work at all,
    /// like an IPv6 address without a route, so one failure is enough there.
    boolean isExhausted(Set<Endpoint> answered, Set<Endpoint> failed) {
        return names.stream().noneMatch(ResolvedName::isPending) && endpoints.stream().allMatch(
                each -> answered.contains(each) || (each.address().isPresent() && failed.contains(each)));
    }

    TransportSettings transport() {
        return transport;
    }

    /// Reserves room for one gRPC call, until [#release].
    synchronized Connection acquire(Endpoint endpoint, Lane lane) {
        if (closed) {
            throw new ClientClosedException();
        }
        if (!used) {
            used = true;
            resolveNames();
        }
        for (var connection : connections) {
            if (connection.endpoint.equals(endpoint) && connection.lane == lane
                    && (lane == Lane.CALLS || connection.users < MAX_STREAMS_PER_CONNECTION)) {
                connection.users++;
                return connection;
            }
        }
        var added = new Connection(endpoint, lane);
        added.users++;
        connections.add(added);
        return added;
    }

    void release(Connection connection) {
        synchronized (this) {
            connection.users--;
        }
        if (!endpoints.contains(connection.endpoint)) {
            closeUnlisted();
        }
    }

    private void closeUnlisted() {
        List<Connection> unused;
        synchronized (this) {
            unused = connections.stream().filter(each -> each.users == 0 && !endpoints.contains(each.endpoint))
                    .toList();
            connections.removeAll(unused);
        }
        unused.forEach(connection -> connection.grpc.shutdownNow());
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
        private final Endpoint endpoint;
        private final Lane lane;
        private final ManagedChannel grpc;
        private int users;
        private volatile long connectingSince = System.nanoTime();

        private Connection(Endpoint endpoint, Lane lane) {
            this.endpoint = endpoint;
            this.lane = lane;
            // A node must prove the name, or the one that the application has set in its place, at every address.
            this.grpc = transport.open(endpoint, endpoint.address().flatMap(address -> connections.stream()
                    .filter(each -> each.endpoint.equals(endpoint.withoutAddress())).findFirst())
                    .map(named -> named.grpc.authority()));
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
