package io.fci.client;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The immutable settings from which a client builds its gRPC channels.
record Transport(ChannelFactory factory, ChannelCredentials credentials, Optional<CallCredentials> callCredentials,
        List<ClientInterceptor> interceptors, Consumer<ManagedChannelBuilder<?>> configurer) {
    /// A node of an earlier release does not limit the bytes of a page.
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    /// The default factory, which uses the transport that gRPC finds on the class path.
    static ManagedChannelBuilder<?> fromClassPath(String host, int port, ChannelCredentials credentials) {
        try {
            return Grpc.newChannelBuilderForAddress(host, port, credentials);
        } catch (RuntimeException e) {
            // gRPC has two internal exception classes of this name.
            if (!e.getClass().getSimpleName().equals("ProviderNotFoundException")) {
                throw e;
            }
            throw new IllegalStateException("no gRPC transport on the class path supports these credentials; add"
                    + " io.grpc:grpc-netty-shaded in the version of your other io.grpc libraries (" + e.getMessage()
                    + ")", e);
        }
    }

    ManagedChannel open(Endpoint endpoint) {
        var builder = factory.newBuilder(endpoint.host(), endpoint.port(), credentials);
        builder.maxInboundMessageSize(MAX_RESPONSE_BYTES);
        // Detects a dead node while a long poll or a watch waits for it.
        builder.keepAliveTime(10, TimeUnit.SECONDS).keepAliveTimeout(2, TimeUnit.SECONDS);
        if (endpoint.isLiteral()) {
            // The JVM's https.proxyHost is meant for the internet, not for an address of the cluster.
            builder.proxyDetector(address -> null);
        }
        if (interceptors.isEmpty()) {
            // The client's own listeners never block. Those of the caller's interceptors might.
            builder.directExecutor();
        }
        configurer.accept(builder);
        // gRPC's retries are capped at five attempts and stay with one node.
        return builder.disableRetry().build();
    }
}
