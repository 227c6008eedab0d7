package io.fci.http;

import com.google.protobuf.Message;
import io.fci.api.call.FinalAnswers;
import io.fci.api.call.Statuses;
import io.fci.api.call.UnaryCalls;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An RPC whose transport is an HTTP exchange. Handlers only queue their messages: one thread feeds all watchers, and
/// must not print JSON or wait for a browser. The request's worker does both, and calls the listener.
final class BridgedCall<Q, A> extends ServerCall<Q, A> {
    /// Handlers stop sending while the call is not ready, as they do with gRPC's own transport.
    private static final int READY_BYTES = 32 << 10;
    /// Its handler returns only when the stream has ended, and meanwhile waits for the worker to empty the queue.
    private static final String BLOCKING_METHOD = "fci.v1.OutputService/ReadOutput";

    private final MethodDescriptor<Q, A> method;
    private final Attributes credentials;
    private final HttpExchange exchange;
    private final Function<Message, byte[]> printer;
    /// Of one message of a stream, as protobuf.
    private final long maxMessageBytes;
    // Guarded by this.
    private final Queue<Message> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean blocked;
    private @Nullable StatusRuntimeException outcome;
    private boolean cancelled;

    BridgedCall(MethodDescriptor<Q, A> method, Attributes credentials, HttpExchange exchange,
            Function<Message, byte[]> printer, long maxMessageBytes) {
        this.method = method;
        this.credentials = credentials;
        this.exchange = exchange;
        this.printer = printer;
        this.maxMessageBytes = maxMessageBytes;
    }

    /// Returns when the call has ended and the response is on its way.
    void run(ServerCallHandler<Q, A> handler, Q request, Context.CancellableContext context) {
        exchange.onDisconnect(() -> context.cancel(null));
        context.addListener(_ -> cancel(), Runnable::run);
        context.run(() -> {
            var listener = handler.startCall(this, headers());
            boolean completed = false;
            try {
                listener.onMessage(request);
                if (method.getFullMethodName().equals(BLOCKING_METHOD)) {
                    Thread.ofPlatform().name("http-output").daemon().start(context.wrap(() -> runHandler(listener)));
                } else {
                    listener.onHalfClose();
                }
                completed = method.getType().serverSendsOneMessage() ? sendResponse() : sendStream(listener);
            } finally {
                if (completed) {
                    listener.onComplete();
                } else {
                    cancel();
                    listener.onCancel();
                }
            }
        });
    }

    private Metadata headers() {
        var headers = new Metadata();
        exchange.header(FinalAnswers.HEADER.name()).filter("true"::equals)
                .ifPresent(value -> headers.put(FinalAnswers.HEADER, value));
        return headers;
    }

    /// Ends with the call's context at the latest.
    private void runHandler(Listener<Q> listener) {
        try {
            listener.onHalfClose();
        } catch (RuntimeException e) {
            Statuses.close(this, e instanceof StatusRuntimeException refusal ? refusal : UnaryCalls.bug(e));
        } catch (Error e) {
            cancel();
            throw e;
        }
    }

    private boolean sendResponse() {
        var response = take();
        if (response.isPresent()) {
            exchange.send(HttpReply.of(200, HttpReply.JSON, printer.apply(response.get())));
            return true;
        }
        var end = outcome();
        exchange.send(JsonReplies.error(end.orElseGet(() -> Status.DEADLINE_EXCEEDED
                .withDescription("the call timed out; a change may have been made").asRuntimeException())));
        return end.isPresent();
    }

    private boolean sendStream(Listener<Q> listener) {
        listener.onReady();
        for (var next = take(); next.isPresent() && exchange.isConnected(); next = take()) {
            startStream();
            if (next.get().getSerializedSize() > maxMessageBytes) {
                exchange.finish(JsonReplies.errorLine(Status.OUT_OF_RANGE
                        .withDescription("a message exceeds " + maxMessageBytes + " bytes").asRuntimeException()));
                return false;
            }
            exchange.stream(printer.apply(next.get()));
            if (becameReady()) {
                listener.onReady();
            }
        }
        var end = outcome().filter(_ -> exchange.isConnected());
        if (end.isEmpty()) {
            exchange.abort();
        } else if (end.get().getStatus().isOk()) {
            startStream();
            exchange.finish(new byte[0]);
        } else if (exchange.isStarted()) {
            exchange.finish(JsonReplies.errorLine(end.get()));
        } else {
            exchange.send(JsonReplies.error(end.get()));
        }
        return end.isPresent();
    }

    private void startStream() {
        if (!exchange.isStarted()) {
            exchange.startStream("application/x-ndjson");
        }
    }

    /// Waits for the next message; empty once the call has ended. A disconnect or the deadline ends the wait.
    private synchronized Optional<Message> take() {
        try {
            while (queue.isEmpty() && outcome == null && !cancelled) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        var next = Optional.ofNullable(queue.poll());
        next.ifPresent(message -> queuedBytes -= message.getSerializedSize());
        return next;
    }

    private synchronized boolean becameReady() {
        boolean became = blocked && queuedBytes < READY_BYTES;
        blocked &= !became;
        return became;
    }

    private synchronized Optional<StatusRuntimeException> outcome() {
        return Optional.ofNullable(outcome);
    }

    private synchronized void cancel() {
        cancelled = true;
        notifyAll();
    }

    @Override
    public synchronized void sendMessage(A message) {
        // A unary result that is late is still worth sending.
        if (outcome == null && (!cancelled || method.getType().serverSendsOneMessage())) {
            queue.add((Message) message);
            queuedBytes += ((Message) message).getSerializedSize();
            blocked |= queuedBytes >= READY_BYTES;
            notifyAll();
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (outcome == null) {
            outcome = status.asRuntimeException(trailers);
            notifyAll();
        }
    }

    @Override
    public synchronized boolean isReady() {
        return !blocked && outcome == null && !cancelled;
    }

    @Override
    public synchronized boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void request(int messages) {
        // The only request is delivered without being asked for.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // The HTTP status depends on whether a message or a failure comes first.
    }

    @Override
    public Attributes getAttributes() {
        return credentials;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
