package io.fci.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.time.Duration;
import javax.net.ssl.SSLException;

/// Settings of `grpc-netty-shaded` that the io.grpc API lacks. An application may exclude that jar, so no other class
/// names its types, and this one is loaded only when gRPC has picked it.
final class ShadedNetty {
    private ShadedNetty() {}

    /// @param tcpTimeout after which the channel gives a socket up. The kernel would repeat the SYN at ever longer
    ///     intervals, and so notice late that a machine is back.
    static ManagedChannelBuilder<?> newBuilder(String host, int port, ChannelCredentials credentials,
            Duration tcpTimeout) {
        return NettyChannelBuilder.forAddress(host, port, credentials).withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS,
                (int) Math.min(Integer.MAX_VALUE, tcpTimeout.toMillis()));
    }

    /// The transport prefers its bundled BoringSSL, which handles neither Ed25519 keys nor Ed25519 certificates.
    ///
    /// @param pem from [PemCredentials], with one key manager and one trust manager
    static ChannelCredentials withJdkTls(ChannelCredentials pem) {
        var tls = (TlsChannelCredentials) pem;
        var context = SslContextBuilder.forClient().keyManager(tls.getKeyManagers().get(0))
                .trustManager(tls.getTrustManagers().get(0));
        try {
            return NettySslContextChannelCredentials
                    .create(GrpcSslContexts.configure(context, SslProvider.JDK).build());
        } catch (SSLException e) {
            throw new IllegalArgumentException("the JDK cannot use the TLS files: " + e.getMessage(), e);
        }
    }
}
