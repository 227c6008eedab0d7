package io.fci.client.resolver;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerBuilder;
import io.grpc.ServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;

/// The only use of a particular transport in these tests: the stable API cannot bind a server to one address.
final class Loopback {
    private Loopback() {}

    /// @param credentials null for plaintext
    static ServerBuilder<?> server(String host, int port, ServerCredentials credentials) {
        return NettyServerBuilder.forAddress(new InetSocketAddress(host, port),
                credentials == null ? InsecureServerCredentials.create() : credentials);
    }
}
