package io.fci.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the requests of one connection, one at a time and each within a deadline. Event loop only.
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private final SocketChannel channel;
    private final ConnectionTable table;
    private final HttpLimits limits;
    private final Semaphore pendingBytes;
    private final Consumer<HttpExchange> router;
    private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
    private @Nullable HttpRequest head;
    private @Nullable HttpExchange answering;
    private @Nullable Future<?> deadline;
    /// No further request is read.
    private boolean closing;

    HttpConnection(SocketChannel channel, ConnectionTable table, HttpLimits limits, Semaphore pendingBytes,
            Consumer<HttpExchange> router) {
        this.channel = channel;
        this.table = table;
        this.limits = limits;
        this.pendingBytes = pendingBytes;
        this.router = router;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        awaitRequest();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        // A client that pipelines requests gets the first answer, and has to repeat the others (RFC 9112, 9.3.2).
        closing |= answering != null;
        if (closing) {
            return;
        }
        if (part instanceof HttpRequest request) {
            head = request;
        }
        if (head == null) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            refuse(head, 400, "the request is not valid HTTP/1.1, or its path or headers are too long");
        } else if (part instanceof HttpContent content) {
            append(head, content);
        }
    }

    private void append(HttpRequest request, HttpContent content) {
        if (body.size() + content.content().readableBytes() > HttpLimits.MAX_BODY_BYTES) {
            refuse(request, 413, "the request body has more than " + HttpLimits.MAX_BODY_BYTES + " bytes");
            return;
        }
        body.writeBytes(ByteBufUtil.getBytes(content.content()));
        if (content instanceof LastHttpContent) {
            router.accept(begin(request));
        }
    }

    private void refuse(HttpRequest request, int status, String why) {
        HttpUtil.setKeepAlive(request, false);
        begin(request).send(JsonReplies.error(status, why));
    }

    private HttpExchange begin(HttpRequest request) {
        cancelDeadline();
        table.markBusy(channel);
        closing = !HttpUtil.isKeepAlive(request);
        var exchange = new HttpExchange(channel, request, body.toByteArray(), limits.write(), pendingBytes,
                this::answered);
        answering = exchange;
        head = null;
        body = new ByteArrayOutputStream(0);
        return exchange;
    }

    /// The last bytes have been handed to Netty. A client that does not take them counts as idle.
    private void answered(ChannelFuture written) {
        awaitRequest();
        table.markIdle(channel);
        written.addListener(result -> {
            answering = null;
            if (closing || !result.isSuccess()) {
                channel.close();
            }
        });
    }

    /// Clients such as socat end their output after the request and still expect the answer. That looks the same as a
    /// client that has left, so API calls and streams, which occupy one of few slots, are cancelled.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            closing = true;
            if (answering == null || answering.path().startsWith(ApiBridge.PREFIX)) {
                ReadPacer.abort(channel);
            } else {
                abortAfter(limits.write());
            }
        }
        context.fireUserEventTriggered(event);
    }

    private void awaitRequest() {
        abortAfter(limits.request());
    }

    private void abortAfter(Duration time) {
        cancelDeadline();
        if (channel.isOpen()) {
            deadline = channel.eventLoop().schedule(() -> ReadPacer.abort(channel), time.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelDeadline();
        if (answering != null) {
            answering.disconnected();
        }
    }

    /// Resets and failed handshakes are routine, and anybody can cause them.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("HTTP connection failed: client={} error={}", channel.remoteAddress(), cause.toString());
        context.close();
    }
}
