package io.fci.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;

/// Chooses the gRPC transport of a client. See [FciClient.Builder#channelFactory].
@FunctionalInterface
public interface ChannelFactory {
    /// Creates a new builder for one connection. The client calls this from any thread, several times per endpoint.
    ///
    /// @param host a name or an address; an IPv6 address has no brackets
    /// @param port the port of the node's API
    /// @param credentials the transport security that the client was configured with
    /// @return a builder that the client configures further and then builds
    ManagedChannelBuilder<?> newBuilder(String host, int port, ChannelCredentials credentials);
}
