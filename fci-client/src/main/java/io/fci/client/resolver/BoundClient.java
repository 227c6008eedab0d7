package io.fci.client.resolver;

import io.fci.client.FciClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/// Carries a client from [FciChannels#newBuilder] to the resolver, as a token in the target's authority. gRPC 1.60 has no
/// way to pass an object, and newer releases prefer the global provider to a builder's `nameResolverFactory`.
///
/// The table is weak. As the channel's interceptor, this object keeps the client in it for as long as the channel exists.
record BoundClient(FciClient client) implements ClientInterceptor {
    private static final Map<FciClient, String> TOKENS = new WeakHashMap<>();
    private static long lastToken;

    /// @param token may be null
    static Optional<FciClient> find(String token) {
        synchronized (TOKENS) {
            return TOKENS.entrySet().stream().filter(entry -> entry.getValue().equals(token)).findAny()
                    .map(Map.Entry::getKey);
        }
    }

    String token() {
        synchronized (TOKENS) {
            return TOKENS.computeIfAbsent(client, unused -> "fci-client-" + ++lastToken);
        }
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return CallFence.INSTANCE.interceptCall(method, options, next);
    }
}
