package io.fci.client.resolver;

import io.fci.client.FciClient;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// Creates gRPC channels to a service that runs as an FCI instance.
///
/// ```java
/// ManagedChannel orders = FciChannels.newBuilder(fci, "orders:9000", credentials).build();
/// ManagedChannel same = Grpc.newChannelBuilder("fci:///orders:9000", credentials).build();
/// ```
///
/// The second form uses the [registered][#register] client, or else a client that is configured from the environment.
///
/// Such a channel watches the instance and connects again whenever it gets a new owner. Calls that still run on the
/// previous owner fail with `UNAVAILABLE`; they may have taken effect. Calls that were not sent wait for the new owner:
/// ordinary calls for at most five seconds, wait-for-ready calls until their deadline. While the cluster's API is
/// unreachable, the channel uses the addresses that it last saw.
///
/// The authority, which TLS verifies, is the instance's network name, or else the group's name.
/// `ManagedChannelBuilder.overrideAuthority` replaces it.
public final class FciChannels {
    private static final AtomicReference<Registration> REGISTERED = new AtomicReference<>();

    private FciChannels() {}

    /// Returns the builder of a channel that finds an instance through the given client, whatever is registered. A default
    /// service config may be set on it, but neither it nor the builder may change the load-balancing policy.
    ///
    /// @param client a client of the instance's cluster; the caller closes it after the channel
    /// @param instanceAndPort the group's name and the service's port, such as `orders:9000`
    /// @param credentials for the connections to the service, not to the cluster
    /// @return a builder for the default gRPC transport
    /// @throws IllegalArgumentException if `instanceAndPort` is malformed
    public static ManagedChannelBuilder<?> newBuilder(FciClient client, String instanceAndPort,
            ChannelCredentials credentials) {
        var bound = new BoundClient(Objects.requireNonNull(client, "client"));
        var target = ChannelTarget.parse(Objects.requireNonNull(instanceAndPort, "instanceAndPort"));
        return Grpc
                .newChannelBuilder(ChannelTarget.SCHEME + "://" + bound.token() + "/" + target.path(), credentials)
                .defaultLoadBalancingPolicy(FciLoadBalancerProvider.POLICY)
                .intercept(bound);
    }

    /// Makes `fci:///` targets use this client instead of the environment. A channel that has found its instance keeps the
    /// client that it used.
    ///
    /// @param client a client of the cluster; the caller closes it after the channels
    /// @return the registration, to be closed before another client is registered
    /// @throws IllegalStateException if a client is already registered
    public static Registration register(FciClient client) {
        var registration = new Registration(new ClientSource.Given(Objects.requireNonNull(client, "client")));
        if (!REGISTERED.compareAndSet(null, registration)) {
            throw new IllegalStateException("a client is already registered for fci:/// targets; close its"
                    + " registration first, or use FciChannels.newBuilder for several clusters");
        }
        return registration;
    }

    static ClientSource defaultSource() {
        var registration = REGISTERED.get();
        return registration == null ? ClientSource.FromEnvironment.INSTANCE : registration.source;
    }

    /// The registration of a client for `fci:///` targets.
    public static final class Registration implements AutoCloseable {
        private final ClientSource source;

        private Registration(ClientSource source) {
            this.source = source;
        }

        /// Removes the registration. It closes neither the client nor any channel, and may be called repeatedly.
        @Override
        public void close() {
            REGISTERED.compareAndSet(this, null);
        }
    }
}
