package io.fci.client.resolver;

import static io.fci.testing.TestTimeouts.scaled;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// One call to a [NamedServer]. It has no deadline, so only the channel can fail it.
final class TestCall extends ClientCall.Listener<StringValue> {
    final CompletableFuture<String> answer = new CompletableFuture<>();
    final CompletableFuture<Status> closed = new CompletableFuture<>();

    TestCall(Channel channel, CallOptions options, String request) {
        var call = channel.newCall(NamedServer.METHOD, options);
        call.start(this, new Metadata());
        call.request(2);
        call.sendMessage(StringValue.of(request));
        call.halfClose();
    }

    static TestCall ordinary(Channel channel) {
        return new TestCall(channel, CallOptions.DEFAULT, "");
    }

    static TestCall waitForReady(Channel channel) {
        return new TestCall(channel, CallOptions.DEFAULT.withWaitForReady(), "");
    }

    /// Returns when the call runs on a server.
    static TestCall held(Channel channel) {
        var call = new TestCall(channel, CallOptions.DEFAULT, NamedServer.HOLD);
        call.answer.orTimeout(scaled(30), TimeUnit.SECONDS).join();
        return call;
    }

    Status status() {
        return closed.orTimeout(scaled(30), TimeUnit.SECONDS).join();
    }

    /// The name of the server that completed the call.
    String server() {
        if (!status().isOk()) {
            throw status().asRuntimeException();
        }
        return answer.join();
    }

    /// The description of the expected failure.
    String unavailable() {
        if (status().getCode() != Status.Code.UNAVAILABLE) {
            throw new AssertionError("expected UNAVAILABLE, but the call ended with " + status());
        }
        return status().getDescription();
    }

    @Override
    public void onMessage(StringValue message) {
        answer.complete(message.getValue());
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        answer.completeExceptionally(status.asRuntimeException());
        closed.complete(status);
    }
}
