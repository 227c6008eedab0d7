package io.fci.dns.server;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// UDP in, UDP out. On the DNS thread only.
final class DatagramQueries extends SimpleChannelInboundHandler<DatagramPacket> {
    private static final Logger LOG = LoggerFactory.getLogger(DatagramQueries.class);

    private final Function<byte[], Optional<byte[]>> answers;
    private final Function<byte[], Optional<byte[]>> cut;
    private final Function<InetAddress, RateLimit.Verdict> limit;

    /// @param cut what says to come by TCP
    DatagramQueries(Function<byte[], Optional<byte[]>> answers, Function<byte[], Optional<byte[]>> cut,
            Function<InetAddress, RateLimit.Verdict> limit) {
        this.answers = answers;
        this.cut = cut;
        this.limit = limit;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
        if (packet.sender().getPort() == 0 || !context.channel().isWritable()) {
            // Nobody to answer, or more answers wait than the network takes: a lost datagram is asked again.
            return;
        }
        var query = ByteBufUtil.getBytes(packet.content());
        var answered = switch (limit.apply(packet.sender().getAddress())) {
            case ANSWER -> answers.apply(query);
            case CUT -> cut.apply(query);
            case NOTHING -> Optional.<byte[]>empty();
        };
        answered.ifPresent(answer -> context
                .write(new DatagramPacket(Unpooled.wrappedBuffer(answer), packet.sender()))
                .addListener(sent -> {
                    if (!sent.isSuccess()) {
                        LOG.debug("Could not send a DNS response: client={}", packet.sender(), sent.cause());
                    }
                }));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.warn("Could not answer a DNS query", cause);
    }
}
