package io.fci.dns.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The kind of sockets that queries come from. Linux' own take and send many datagrams with one call, which makes twice as many
/// answers; they need a native library, which has to be loaded from a directory for temporary files.
enum SocketKind {
    LINUX {
        @Override
        IoHandlerFactory loop() {
            return EpollIoHandler.newFactory();
        }

        @Override
        Class<? extends ServerChannel> streams() {
            return EpollServerSocketChannel.class;
        }

        @Override
        Bootstrap datagrams(int bytes) {
            return new Bootstrap().channel(EpollDatagramChannel.class)
                    .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, bytes)
                    .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(AT_ONCE * bytes));
        }
    },
    JAVA {
        @Override
        IoHandlerFactory loop() {
            return NioIoHandler.newFactory();
        }

        @Override
        Class<? extends ServerChannel> streams() {
            return NioServerSocketChannel.class;
        }

        @Override
        Bootstrap datagrams(int bytes) {
            return new Bootstrap().channel(NioDatagramChannel.class)
                    .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(bytes));
        }
    };

    private static final int AT_ONCE = 64;
    private static final Logger LOG = LoggerFactory.getLogger(SocketKind.class);

    static SocketKind best() {
        if (Epoll.isAvailable()) {
            return LINUX;
        }
        LOG.info("Serving DNS without epoll, at half the throughput: error={}",
                String.valueOf(Epoll.unavailabilityCause()));
        return JAVA;
    }

    abstract IoHandlerFactory loop();

    abstract Class<? extends ServerChannel> streams();

    /// @param bytes of the longest datagram; what is longer is cut
    abstract Bootstrap datagrams(int bytes);
}
