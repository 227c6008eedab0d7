package io.fci.transport;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// One channel to each node that is asked something. Safe for use by any thread.
public final class PeerChannels implements AutoCloseable {
    private final Supplier<Optional<SslContext>> tls;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    /// @param tls asked for each new channel; empty: plain text
    public PeerChannels(Supplier<Optional<SslContext>> tls) {
        this.tls = tls;
    }

    /// To be asked for each call. A channel that could not connect refuses calls for up to two minutes, so it is replaced.
    ///
    /// @param api host:port
    public synchronized Channel to(String api) {
        var known = channels.get(api);
        if (known != null && known.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            forget(api);
        }
        return channels.computeIfAbsent(api, this::open);
    }

    /// The next call connects anew. Calls that are under way go on.
    public synchronized void forget(String api) {
        Optional.ofNullable(channels.remove(api)).ifPresent(ManagedChannel::shutdown);
    }

    /// Plaintext channels use whichever transport is present, because the test kit runs without unshaded Netty.
    private ManagedChannel open(String api) {
        var context = tls.get();
        return context.isEmpty()
                ? Grpc.newChannelBuilder(api, InsecureChannelCredentials.create()).build()
                : NettyChannelBuilder.forTarget(api).sslContext(context.get()).build();
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
