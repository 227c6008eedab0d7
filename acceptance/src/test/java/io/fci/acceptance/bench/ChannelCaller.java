package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Calls the [RelayedServer] on one channel, one call after another, and records when another node answers.
final class ChannelCaller implements AutoCloseable {
    static final Duration PAUSE = Duration.ofMillis(5);
    static final Duration DEADLINE = Duration.ofSeconds(5);

    private static final int MAX_LOGGED_FAILURES = 2;

    /// The first successful call through a node. Times are those of `System.nanoTime`.
    ///
    /// @param previousSuccess the last successful call through the node before
    /// @param failures the calls that failed between the two
    record Takeover(String nodeAddress, long previousSuccess, long success, int failures) {}

    final String name;

    private final ManagedChannel channel;
    private volatile Takeover latest = new Takeover("", 0, 0, 0);

    ChannelCaller(String name, ManagedChannel channel) {
        this.name = name;
        this.channel = channel;
        Thread.ofPlatform().daemon().name(name).start(this::call);
    }

    Takeover awaitAnswerFrom(String nodeAddress) {
        return eventually(name + " reaches " + nodeAddress, FciCluster.PATIENCE, () -> latest,
                takeover -> takeover.nodeAddress.equals(nodeAddress));
    }

    Takeover awaitAnswerAfter(Takeover previous) {
        return eventually(name + " reaches another node", FciCluster.PATIENCE, () -> latest,
                takeover -> !takeover.equals(previous));
    }

    private void call() {
        long previousSuccess = 0;
        int failures = 0;
        while (!channel.isShutdown()) {
            try {
                var node = ClientCalls.blockingUnaryCall(channel, RelayedServer.METHOD,
                        CallOptions.DEFAULT.withDeadlineAfter(DEADLINE.toNanos(), TimeUnit.NANOSECONDS),
                        StringValue.getDefaultInstance()).getValue();
                long now = System.nanoTime();
                if (!node.equals(latest.nodeAddress)) {
                    latest = new Takeover(node, previousSuccess, now, failures);
                }
                previousSuccess = now;
                failures = 0;
            } catch (StatusRuntimeException e) {
                if (++failures <= MAX_LOGGED_FAILURES) {
                    System.err.println(name + ": " + e.getMessage());
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
