package io.fci.testkit;

import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// The sockets of one gRPC server. `Server.shutdownNow` cancels each call, so clients see `CANCELLED`. A crash just
/// closes the sockets, so they see `UNAVAILABLE` and retry.
@SuppressWarnings("deprecation") // The replacement of NioEventLoopGroup is missing from older gRPC releases.
final class BreakableTransport implements AutoCloseable {
    /// One thread, so that no connection is accepted while the others are being closed.
    private final EventLoopGroup loop = new NioEventLoopGroup(1,
            Thread.ofPlatform().daemon().name("fci-testkit-api").factory());
    private final Set<Channel> sockets = ConcurrentHashMap.newKeySet();

    NettyServerBuilder builder(InetSocketAddress address) {
        return NettyServerBuilder.forAddress(address).bossEventLoopGroup(loop).workerEventLoopGroup(loop)
                .channelFactory(this::listener);
    }

    private ServerChannel listener() {
        var listener = new NioServerSocketChannel();
        track(listener);
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                track((Channel) accepted);
                context.fireChannelRead(accepted);
            }
        });
        return listener;
    }

    private void track(Channel socket) {
        sockets.add(socket);
        socket.closeFuture().addListener(_ -> sockets.remove(socket));
    }

    /// Closes every socket below the HTTP/2 handlers, which would otherwise notify the peer first.
    Future<?> breakSockets() {
        return loop.submit(() -> List.copyOf(sockets).forEach(socket -> socket.unsafe().close(socket.newPromise())));
    }

    /// Call after the server has terminated.
    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
