package io.fci.cli.option;

import io.fci.client.FciClient;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The command's transport, tuned for start-up time: it skips the search for transports, resolvers and native code.
public final class NettyChannels {
    private static final int TCP_CONNECT_MILLIS = 1_000;

    /// One daemon thread for the life of the process.
    static final EventLoopGroup LOOP = new MultiThreadIoEventLoopGroup(1,
            new DefaultThreadFactory("fci-transport", true), NioIoHandler.newFactory());

    private NettyChannels() {}

    public static FciClient.Builder clientBuilder() {
        // Netty detects a dead machine. The client's own limit would also count the slow first handshake of a JVM.
        return FciClient.builder().channelFactory(NettyChannels::newBuilder).connectTimeout(Duration.ofSeconds(10))
                // A command contacts only the nodes that it was given.
                .discoverEndpoints(false);
    }

    /// Call last: an exiting JVM waits 300 ms for a thread in a system call, such as the transport's `epoll_wait`. The
    /// thread is parked rather than shut down, so that a client that another thread is still building reports no error.
    public static void prepareForExit() {
        LOOP.execute(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });
    }

    /// Waits until the transport's thread has finished its present work.
    ///
    /// @return false if it is still busy at the limit
    static boolean awaitIdle(Duration limit) throws InterruptedException {
        return limit.isPositive() && LOOP.submit(() -> {}).await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    static ManagedChannelBuilder<?> newBuilder(String host, int port, ChannelCredentials credentials) {
        // A literal needs no resolver, whose classes take tens of milliseconds to load.
        var builder = host.indexOf(':') >= 0 || host.matches("\\d{1,3}(\\.\\d{1,3}){3}")
                ? NettyChannelBuilder.forAddress(new InetSocketAddress(host, port), credentials)
                : NettyChannelBuilder.forAddress(host, port, credentials);
        return builder.eventLoopGroup(LOOP)
                .channelType(NioSocketChannel.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, TCP_CONNECT_MILLIS)
                // Fixed, because gRPC would follow responses with pings to find the best size.
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
    }
}
