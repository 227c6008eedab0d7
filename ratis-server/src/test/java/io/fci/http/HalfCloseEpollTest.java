package io.fci.http;

import static io.fci.testing.TestTimeouts.scaled;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HalfCloseEpollTest {
    private static final int BYTES = 2 << 20;

    @Test
    void aWriteWaitsForAPeerThatHasHalfClosed() throws IOException, InterruptedException {
        assumeTrue(Epoll.isAvailable());
        var inputEnded = new CountDownLatch(1);
        var channel = new EpollSocketChannel();
        channel.config().setAllowHalfClosure(true).setSendBufferSize(128 << 10);
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof ChannelInputShutdownReadComplete) {
                    inputEnded.countDown();
                }
            }
        });
        var loop = new MultiThreadIoEventLoopGroup(1, HalfCloseEpoll.factory());
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var _ = loop.register(channel).sync();
            var _ = channel.connect(listener.getLocalSocketAddress()).sync();
            try (var peer = listener.accept()) {
                peer.setSoTimeout((int) scaled(45_000));
                peer.shutdownOutput();
                assertTrue(inputEnded.await(scaled(45), TimeUnit.SECONDS));
                // The peer reads only after the write has filled the socket buffers.
                var written = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[BYTES]));
                assertNull(loop.submit(() -> written.cause()).sync().getNow());
                assertEquals(BYTES, peer.getInputStream().readNBytes(BYTES).length);
            }
        } finally {
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
