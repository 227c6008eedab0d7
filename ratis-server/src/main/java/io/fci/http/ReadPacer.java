package io.fci.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Delays the input of a host that sends too much, before any of it is decrypted or parsed. Delaying is preferred to
/// refusing, because a load balancer takes a refusal for a failed node.
final class ReadPacer extends ChannelDuplexHandler {
    /// 500 requests a second.
    private static final Duration READ_COST = Duration.ofMillis(2);
    private static final Duration HANDSHAKE_COST = Duration.ofMillis(8);
    /// A large read can hold hundreds of small TLS records, so each KiB costs as much as a request.
    private static final int BYTES_PER_READ_COST = 1 << 10;

    private final HostBudgets budgets;
    private final InetAddress host;
    private Duration nextCost;
    private boolean paused;

    ReadPacer(HostBudgets budgets, InetAddress host, boolean tls) {
        this.budgets = budgets;
        this.host = host;
        nextCost = tls ? HANDSHAKE_COST : READ_COST;
    }

    /// Closes the socket at once. An orderly TLS shutdown would wait for the client.
    static void abort(Channel channel) {
        var first = channel.pipeline().context(ReadPacer.class);
        if (first == null) {
            channel.close();
        } else {
            first.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        var delay = budgets.charge(host, costOf(bytes));
        nextCost = READ_COST;
        // Input arrives during a pause only when the client has hung up. Responses are written in slices that
        // keep the channel writable, but Netty answers TLS key updates by itself and would queue those without limit.
        if (delay.isEmpty() || paused || !context.channel().isWritable()) {
            ReferenceCountUtil.release(bytes);
            context.close();
        } else if (delay.getAsLong() == 0) {
            context.fireChannelRead(bytes);
        } else {
            paused = true;
            context.channel().config().setAutoRead(false);
            context.executor().schedule(() -> resume(context, bytes), delay.getAsLong(), TimeUnit.NANOSECONDS);
        }
    }

    private Duration costOf(Object bytes) {
        var bySize = READ_COST
                .multipliedBy(bytes instanceof ByteBuf read ? read.readableBytes() / BYTES_PER_READ_COST : 0);
        return bySize.compareTo(nextCost) > 0 ? bySize : nextCost;
    }

    private void resume(ChannelHandlerContext context, Object bytes) {
        paused = false;
        if (context.channel().isActive()) {
            context.channel().config().setAutoRead(true);
            context.fireChannelRead(bytes).fireChannelReadComplete();
        } else {
            ReferenceCountUtil.release(bytes);
        }
    }

    /// Decoders ask for more input by themselves when automatic reading is off.
    @Override
    public void read(ChannelHandlerContext context) {
        if (!paused) {
            context.read();
        }
    }
}
