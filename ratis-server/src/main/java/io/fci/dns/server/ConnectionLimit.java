package io.fci.dns.server;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Counts the open TCP connections and closes every new one beyond the limits: idle clients must not use up the process's
/// file descriptors, nor one host the connections of all others. On the DNS thread only.
@Sharable
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    /// Of an IPv6 address: a host has at least a /64 to send from.
    private static final int HOST_BYTES = 8;

    private final int max;
    private final int maxOfHost;
    private final Map<ByteBuffer, Integer> open = new HashMap<>();
    private int all;

    ConnectionLimit(int max, int maxOfHost) {
        this.max = max;
        this.maxOfHost = maxOfHost;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        all++;
        if (open.merge(host(context), 1, Integer::sum) > maxOfHost || all > max) {
            context.close();
        } else {
            context.fireChannelActive();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        all--;
        open.computeIfPresent(host(context), (_, count) -> count == 1 ? null : count - 1);
        context.fireChannelInactive();
    }

    private static ByteBuffer host(ChannelHandlerContext context) {
        InetAddress sender = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
        byte[] bytes = sender.getAddress();
        return ByteBuffer.wrap(Arrays.copyOf(bytes, Math.min(bytes.length, HOST_BYTES)));
    }
}
