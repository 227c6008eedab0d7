package io.fci.client;

import com.google.protobuf.Message;
import io.fci.client.Channels.Channel;
import io.fci.v1.ErrorReason;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// One call that one node answers with many messages: they are taken from the network one at a time, so the node feels how fast its
/// reader is. For one thread; `cancel` may be called by any.
final class AnswerStream<Q extends Message, A extends Message> {
    private final Channel channel;
    private final Duration silence;
    private final ClientCall<Q, A> call;
    private final BlockingQueue<Heard<A>> heard = new ArrayBlockingQueue<>(2);
    private long lastHeard = System.nanoTime();

    /// What the node said, if anything.
    sealed interface Heard<A> {}

    record Said<A>(A message) implements Heard<A> {}

    /// It has said everything.
    record Done<A>() implements Heard<A> {}

    record Ended<A>(Failure failure) implements Heard<A> {}

    record Nothing<A>() implements Heard<A> {}

    private AnswerStream(Channel channel, MethodDescriptor<Q, A> method, Duration silence) {
        this.channel = channel;
        this.silence = silence;
        this.call = channel.grpc().newCall(method, CallOptions.DEFAULT);
    }

    /// @param silence after which the node counts as gone: it promised to say something more often
    static <Q extends Message, A extends Message> AnswerStream<Q, A> open(Channel channel,
            MethodDescriptor<Q, A> method, Q request, Metadata headers, Duration silence) {
        var stream = new AnswerStream<>(channel, method, silence);
        stream.call.start(stream.new Listener(), headers);
        stream.call.request(1);
        stream.call.sendMessage(request);
        stream.call.halfClose();
        return stream;
    }

    Channel channel() {
        return channel;
    }

    /// Waits for what comes next. A node that breaks its promise to say regularly that it is there counts as gone.
    Heard<A> next(Duration atMost) throws InterruptedException {
        long quietFor = System.nanoTime() - lastHeard;
        long left = Math.max(0, Math.min(atMost.toNanos(), silence.toNanos() - quietFor));
        var next = heard.poll(left, TimeUnit.NANOSECONDS);
        if (next == null) {
            return System.nanoTime() - lastHeard < silence.toNanos() ? new Nothing<>() : silent();
        }
        lastHeard = System.nanoTime();
        if (next instanceof Said) {
            call.request(1);
        }
        return next;
    }

    void cancel() {
        call.cancel("not needed any more", null);
    }

    private Ended<A> silent() {
        call.cancel("silent for too long", null);
        return new Ended<>(new Failure(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_UNSPECIFIED,
                channel.endpoint() + " sent no response for " + silence.toSeconds() + " s", Map.of(), List.of(), false,
                Optional.empty()));
    }

    private final class Listener extends ClientCall.Listener<A> {
        @Override
        public void onMessage(A message) {
            heard.add(new Said<>(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            heard.add(status.isOk() ? new Done<>() : new Ended<>(Failure.of(status.asRuntimeException(trailers))));
        }
    }
}
