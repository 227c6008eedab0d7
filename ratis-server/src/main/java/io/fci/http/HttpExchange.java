package io.fci.http;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/// One request and the means to answer it, for one thread at a time. Only a worker may send a large reply or a stream,
/// because those wait for the client.
final class HttpExchange {
    private static final int SLICE_BYTES = 32 << 10;
    private static final Map<String, String> SECURITY_HEADERS = Map.of(
            "Content-Security-Policy", "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none';"
                    + " connect-src 'self' *:*/readyz; form-action *:*/continue; frame-ancestors 'none'",
            "X-Content-Type-Options", "nosniff",
            "Referrer-Policy", "same-origin",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Cache-Control", "no-store");

    private final Channel channel;
    private final HttpRequest request;
    private final QueryStringDecoder target;
    private final byte[] body;
    private final Duration writeTimeout;
    private final Semaphore pendingBytes;
    private final Consumer<ChannelFuture> onAnswered;
    private final CompletableFuture<Boolean> disconnected = new CompletableFuture<>();
    private boolean started;

    /// @param onAnswered called on the event loop with the last write
    HttpExchange(Channel channel, HttpRequest request, byte[] body, Duration writeTimeout, Semaphore pendingBytes,
            Consumer<ChannelFuture> onAnswered) {
        this.channel = channel;
        this.request = request;
        this.target = new QueryStringDecoder(request.uri());
        this.body = body;
        this.writeTimeout = writeTimeout;
        this.pendingBytes = pendingBytes;
        this.onAnswered = onAnswered;
    }

    String method() {
        return request.method().name();
    }

    /// Not percent-decoded: no name that is served needs escapes.
    String path() {
        return target.rawPath();
    }

    /// @throws IllegalArgumentException if an escape is malformed
    Map<String, List<String>> query() {
        return target.parameters();
    }

    /// Repeated headers are joined, so that a check never passes on one of several values.
    Optional<String> header(String name) {
        var values = request.headers().getAll(name);
        return values.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", values));
    }

    String bodyText() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /// The credentials, together with the client's address.
    Attributes withAddress(Attributes credentials) {
        return credentials.toBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress()).build();
    }

    Optional<SSLSession> tlsSession() {
        return Optional.ofNullable(channel.pipeline().get(SslHandler.class)).map(tls -> tls.engine().getSession());
    }

    boolean isConnected() {
        return channel.isActive();
    }

    void onDisconnect(Runnable action) {
        var _ = disconnected.thenRun(action);
    }

    void disconnected() {
        disconnected.complete(true);
    }

    /// Whether the status has been sent.
    boolean isStarted() {
        return started;
    }

    void send(HttpReply reply) {
        var head = head(reply);
        if (reply.status != 204 && reply.status != 304) {
            HttpUtil.setContentLength(head, reply.body.length);
        }
        var content = request.method().equals(HttpMethod.HEAD) ? new byte[0] : reply.body;
        if (content.length <= SLICE_BYTES) {
            start(head);
            finish(content);
        } else if (!withReserved(content, () -> {
            start(head);
            // The client may send its next request as soon as it has the last byte.
            writeSlices(content, content.length - 1);
            finish(new byte[]{content[content.length - 1]});
        })) {
            send(JsonReplies.busy("too many large responses are waiting for their clients"));
        }
    }

    void startStream(String contentType) {
        // The header keeps nginx from buffering the stream.
        var head = head(HttpReply.of(200, contentType, new byte[0]).with("X-Accel-Buffering", "no"));
        HttpUtil.setTransferEncodingChunked(head, true);
        start(head);
    }

    /// Returns when the client has taken the bytes, or has been disconnected for being too slow.
    void stream(byte[] content) {
        if (!withReserved(content, () -> writeSlices(content, content.length))) {
            abort();
        }
    }

    void finish(byte[] content) {
        // In one task, so that the connection is ready before the client can send its next request.
        channel.eventLoop().execute(() -> onAnswered
                .accept(channel.writeAndFlush(new DefaultLastHttpContent(Unpooled.wrappedBuffer(content)))));
    }

    void abort() {
        ReadPacer.abort(channel);
    }

    /// Cancel the result to keep the connection.
    Future<?> abortAfter(Duration delay) {
        return channel.eventLoop().schedule(this::abort, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private HttpResponse head(HttpReply reply) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status));
        SECURITY_HEADERS.forEach(head.headers()::set);
        reply.headers.forEach(head.headers()::set);
        head.headers().set(HttpHeaderNames.CONNECTION, HttpUtil.isKeepAlive(request) ? "keep-alive" : "close");
        return head;
    }

    private void start(HttpResponse head) {
        started = true;
        channel.write(head);
    }

    private boolean withReserved(byte[] content, Runnable write) {
        int bytes = content.length <= SLICE_BYTES ? 0 : Math.min(content.length, HttpLimits.MAX_PENDING_BYTES);
        if (!pendingBytes.tryAcquire(bytes)) {
            return false;
        }
        try {
            write.run();
            return true;
        } finally {
            pendingBytes.release(bytes);
        }
    }

    /// One slice at a time, because Netty copies whatever it is given into native memory.
    private void writeSlices(byte[] content, int length) {
        var deadline = abortAfter(writeTimeout);
        for (int offset = 0; offset < length && isConnected(); offset += SLICE_BYTES) {
            var slice = Unpooled.wrappedBuffer(content, offset, Math.min(SLICE_BYTES, length - offset));
            var written = channel.writeAndFlush(new DefaultHttpContent(slice));
            if (!written.awaitUninterruptibly(writeTimeout.toMillis()) || !written.isSuccess()) {
                abort();
                break;
            }
        }
        deadline.cancel(false);
    }
}
