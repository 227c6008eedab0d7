package io.fci.client.resolver;

import static io.fci.testing.TestTimeouts.scaled;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.fci.client.FciClient;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;

/// A scripted cluster and its client, and the closing of whatever a test opens.
abstract class ChannelFixture {
    /// The two ways to build a channel, which install the call fence differently.
    enum Way {
        TARGET, BUILDER
    }

    ScriptedCluster cluster;
    FciClient client;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @BeforeEach
    void startCluster() throws IOException {
        cluster = closing(new ScriptedCluster("n9"));
        client = closing(cluster.client());
    }

    @AfterEach
    void closeAll() {
        assertAll(opened.stream().<Executable>map(each -> each::close));
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    NamedServer server(String name, String host, int port) throws IOException {
        return closing(new NamedServer(name, host, port, null));
    }

    ManagedChannel channel(int port) {
        return channel(Way.BUILDER, port);
    }

    ManagedChannel channel(Way way, int port) {
        if (way == Way.BUILDER) {
            return build(FciChannels.newBuilder(client, "orders:" + port, InsecureChannelCredentials.create()));
        }
        closing(FciChannels.register(client));
        return build(Grpc.newChannelBuilder("fci:///orders:" + port, InsecureChannelCredentials.create()));
    }

    ManagedChannel build(ManagedChannelBuilder<?> builder) {
        var channel = builder.build();
        opened.push(channel::shutdownNow);
        return channel;
    }

    static void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + scaled(Duration.ofSeconds(30).toNanos());
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out waiting until " + what);
            }
            LockSupport.parkNanos(2_000_000);
        }
    }

    /// Returns when an ordinary call would wait or fail for this reason.
    static void awaitReason(ManagedChannel channel, String reason) {
        await("the channel reports: " + reason, () -> String.valueOf(new TestCall(channel,
                CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.MILLISECONDS), "")
                .status().getDescription()).contains(reason));
    }
}
