package io.fci.http;

import io.fci.api.ApiServer;
import io.fci.transport.PeerNetwork;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sockets of the HTTP port, on the node's own addresses. For one thread.
final class HttpListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);
    private static final int BACKLOG = 1_024;
    private static final int MAX_READ_BYTES = 16 << 10;
    /// Frees the stream of a browser whose machine has vanished.
    private static final int DEAD_PEER_SECONDS = 60;
    /// The client picks the group, and the handshake runs on the event loop. The JDK's other groups, up to ffdhe8192,
    /// take far longer than [ReadPacer] charges.
    private static final List<String> KEY_EXCHANGE_GROUPS = List.of("x25519", "secp256r1", "secp384r1");

    private final HttpService.Backend backend;
    private final HttpLimits limits;
    private final Optional<SslContext> tls;
    private final RequestRouter router;
    private final ConnectionTable connections;
    private final HostBudgets budgets;
    private final Semaphore pendingBytes = new Semaphore(HttpLimits.MAX_PENDING_BYTES);
    private final EventLoopGroup loop;
    private final SequencedMap<InetAddress, InetSocketAddress> bound = new LinkedHashMap<>();

    HttpListener(HttpService.Backend backend, List<HttpRoute> routes, HttpLimits limits) throws IOException {
        this.backend = backend;
        this.limits = limits;
        tls = backend.credentials().isPresent()
                ? Optional.of(backend.credentials().get().httpServer(ApiServer.listedKeys(backend.journal())))
                : Optional.empty();
        router = new RequestRouter(backend, routes, limits);
        connections = new ConnectionTable(limits.connections());
        budgets = new HostBudgets(backend.clock());
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("http", true),
                Epoll.isAvailable() ? HalfCloseEpoll.factory() : NioIoHandler.newFactory());
    }

    /// Listens on the addresses that are not served yet.
    ///
    /// @return one sentence for each address that failed
    List<String> bind() {
        var problems = new ArrayList<String>();
        for (var address : backend.config().addresses()) {
            // An unplugged network is reported elsewhere.
            if (bound.containsKey(address) || !PeerNetwork.isPresent(address)) {
                continue;
            }
            var wanted = new InetSocketAddress(address, backend.config().ports().http().orElseThrow());
            var result = bootstrap().bind(wanted).awaitUninterruptibly();
            if (result.isSuccess()) {
                bound.put(address, (InetSocketAddress) result.channel().localAddress());
                LOG.info("Listening for HTTP: url={}", urlOf(bound.get(address)));
            } else {
                problems.add("cannot listen for HTTP on " + NetUtil.toSocketAddressString(wanted) + " ("
                        + result.cause().getMessage() + "); free that port, or change ports.http");
            }
        }
        return problems;
    }

    boolean isFullyBound() {
        return bound.size() == backend.config().addresses().size();
    }

    /// Without a trailing slash; empty while no address is served.
    Optional<String> url() {
        return bound.values().stream().findFirst().map(this::urlOf);
    }

    private String urlOf(InetSocketAddress address) {
        return (tls.isPresent() ? "https://" : "http://") + NetUtil.toSocketAddressString(address);
    }

    private ServerBootstrap bootstrap() {
        var bootstrap = new ServerBootstrap().group(loop)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(512, 2_048, MAX_READ_BYTES))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                });
        return Epoll.isAvailable()
                ? bootstrap.channel(EpollServerSocketChannel.class)
                        .childOption(EpollChannelOption.TCP_KEEPIDLE, DEAD_PEER_SECONDS)
                        .childOption(EpollChannelOption.TCP_USER_TIMEOUT, DEAD_PEER_SECONDS * 1_000)
                : bootstrap.channel(NioServerSocketChannel.class);
    }

    private void accept(SocketChannel channel) {
        if (!connections.admit(channel)) {
            channel.close();
            return;
        }
        var pipeline = channel.pipeline();
        pipeline.addLast(new ReadPacer(budgets, channel.remoteAddress().getAddress(), tls.isPresent()));
        tls.ifPresent(context -> pipeline.addLast(tlsHandler(context, channel.alloc())));
        pipeline.addLast(
                new HttpServerCodec(new HttpDecoderConfig().setMaxInitialLineLength(HttpLimits.MAX_LINE_BYTES)
                        .setMaxHeaderSize(HttpLimits.MAX_HEADER_BYTES)),
                new HttpServerExpectContinueHandler(),
                new HttpConnection(channel, connections, limits, pendingBytes, router::route));
    }

    static SslHandler tlsHandler(SslContext context, ByteBufAllocator allocator) {
        var handler = context.newHandler(allocator);
        var parameters = handler.engine().getSSLParameters();
        parameters.setNamedGroups(KEY_EXCHANGE_GROUPS.toArray(String[]::new));
        handler.engine().setSSLParameters(parameters);
        // The deadline for the first request includes the handshake.
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
        router.close();
    }
}
