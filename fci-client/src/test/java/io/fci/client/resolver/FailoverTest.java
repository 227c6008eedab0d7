package io.fci.client.resolver;

import static io.fci.testing.TestTimeouts.scaled;
import static io.fci.v1.GroupStatus.State.STATE_OFFLINE;
import static io.fci.v1.GroupStatus.State.STATE_RECOVERING;
import static io.fci.v1.GroupStatus.State.STATE_STARTING;
import static io.fci.v1.GroupStatus.State.STATE_STOPPING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.fci.v1.ResourceStatus;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What happens to calls when an instance moves, crashes, restarts or changes.
class FailoverTest extends ChannelFixture {
    private static final String VIP = "127.0.0.1";

    @ParameterizedTest
    @EnumSource
    void aNewEpochFailsCallsInABlackHoleAndReconnectsToTheSameAddress(Way way) throws IOException {
        var second = server("second", VIP, 0);
        var address = closing(new TcpRelay(server("first", VIP, 0).port));
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(way, address.port());
        var stream = TestCall.held(channel);

        address.switchTo(second.port);
        var swallowed = TestCall.waitForReady(channel);
        cluster.put(Orders.on("n2", 9, VIP));

        assertThat(stream.unavailable()).isEqualTo("instance 'orders': the owner changed during the call to n1"
                + " (epoch 7), which may have taken effect; now it is online on n2 (epoch 9)");
        assertThat(swallowed.unavailable()).contains("the owner changed");
        assertThat(TestCall.ordinary(channel).server()).isEqualTo("second");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void aPlannedMoveFailsNoCall(Way way) throws IOException, InterruptedException {
        var first = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(way, first.port);
        var running = TestCall.held(channel);

        cluster.put(Orders.inState(Orders.withAddress(Orders.on("n1", 7), "vip", VIP,
                ResourceStatus.State.STATE_STOPPING), STATE_STOPPING));
        first.server.shutdown();
        awaitReason(channel, "it is stopping on n1 (epoch 7); cannot connect");
        var unsent = TestCall.ordinary(channel);
        first.held.take().close(Status.OK, new Metadata());
        assertThat(running.server()).isEqualTo("first");

        cluster.put(Orders.inState(Orders.withAddress(Orders.on("n2", 9), "vip", VIP,
                ResourceStatus.State.STATE_STARTING), STATE_STARTING));
        awaitReason(channel, "it is starting on n2 (epoch 9), and none of its addresses is online");
        cluster.put(Orders.on("n2", 9, VIP));
        awaitReason(channel, "it is online on n2 (epoch 9); cannot connect");
        var second = server("second", VIP, first.port);

        assertThat(unsent.server()).isEqualTo("second");
        assertThat(second.connections).as("gRPC connections after many refused probes").hasValueBetween(1, 2);
    }

    @Test
    @Tag("thorough")
    void aCallThatOutlastsTheGracefulStopFailsWithTheNewEpoch() throws IOException {
        var first = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(first.port);
        var running = TestCall.held(channel);
        first.server.shutdown();
        awaitReason(channel, "cannot connect");

        cluster.put(Orders.on("n2", 9, VIP));

        assertThat(running.unavailable()).contains("the owner changed");
    }

    @Test
    @Tag("thorough")
    void aResponseThatHasArrivedCanBeReadAfterTheMove() throws IOException {
        var first = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(first.port);
        var witness = TestCall.held(channel);
        var arrived = new CompletableFuture<Void>();
        var options = CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundTrailers(Metadata trailers) {
                        arrived.complete(null);
                    }
                };
            }
        });
        var unread = ClientCalls.blockingServerStreamingCall(channel, NamedServer.METHOD, options, StringValue.of(""));
        arrived.orTimeout(scaled(30), TimeUnit.SECONDS).join();
        // The transport's thread has finished with the trailers when it delivers a later response.
        TestCall.ordinary(channel).server();

        cluster.put(Orders.on("n2", 9, VIP));
        witness.unavailable();

        assertThat(unread).toIterable().containsExactly(StringValue.of("first"));
    }

    @Test
    @Tag("thorough")
    void aCallThatACallbackStartsOutlivesTheFencedCall() throws IOException {
        var first = server("first", "127.0.0.1", 0);
        server("second", "127.0.0.2", first.port);
        cluster.put(Orders.on("n1", 7));
        var channel = channel(first.port);
        var retry = TestCall.held(channel).closed.thenApply(status -> TestCall.ordinary(channel));

        cluster.put(Orders.on("n2", 9));

        assertThat(retry.orTimeout(scaled(30), TimeUnit.SECONDS).join().server()).isEqualTo("second");
    }

    @Test
    @Tag("thorough")
    void aRestartUnderTheSameEpochIsFollowedWithoutNewsFromTheCluster() throws IOException {
        var first = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(first.port);
        TestCall.ordinary(channel).server();

        first.close();
        awaitReason(channel, "cannot connect");
        var unsent = TestCall.ordinary(channel);
        server("restarted", VIP, first.port);

        assertThat(unsent.server()).isEqualTo("restarted");
    }

    @Test
    void aCallWhoseConnectionBreaksNamesItsOwner() throws IOException {
        var address = closing(new TcpRelay(server("first", VIP, 0).port));
        cluster.put(Orders.on("n1", 7, VIP));
        var running = TestCall.held(channel(address.port()));

        address.close();

        assertThat(running.unavailable())
                .endsWith("the call to n1 (epoch 7) ended without a response, and may have taken effect");
    }

    @Test
    @Tag("thorough")
    void aHandshakeThatNeverCompletesIsReplaced() throws IOException {
        var server = server("first", VIP, 0);
        var address = closing(new TcpRelay(0));
        cluster.put(Orders.on("n1", 7, VIP));
        var call = TestCall.waitForReady(channel(address.port()));
        await("the probe and the handshake are swallowed", () -> address.accepted.get() >= 2);

        address.switchTo(server.port);

        assertThat(call.server()).isEqualTo("first");
    }

    @Test
    void whileThereIsNoOwnerOrdinaryCallsWaitOnlyIfOneIsExpected() throws IOException {
        var server = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7));
        var channel = channel(server.port);
        var running = TestCall.held(channel);

        cluster.put(Orders.in(STATE_RECOVERING));
        assertThat(running.unavailable()).endsWith("now it is recovering and has no owner");
        var ordinary = TestCall.ordinary(channel);
        var patient = TestCall.waitForReady(channel);
        cluster.put(Orders.in(STATE_OFFLINE));
        assertThat(ordinary.unavailable()).isEqualTo("instance 'orders': it is offline and has no owner");

        cluster.put(Orders.on("n1", 9));
        assertThat(patient.server()).isEqualTo("first");
    }

    @Test
    @Tag("thorough")
    void onlyTheRemovalOfItsOwnAddressEndsAConnectionWithinAnEpoch() throws IOException {
        var first = server("first", "127.0.0.1", 0);
        server("second", "127.0.0.2", first.port);
        cluster.put(Orders.on("n1", 7, "127.0.0.1"));
        var channel = channel(first.port);
        var running = TestCall.held(channel);

        cluster.put(Orders.withAddress(Orders.on("n1", 7, "127.0.0.1"), "b", "127.0.0.3",
                ResourceStatus.State.STATE_ONLINE));
        assertThat(TestCall.ordinary(channel).server()).isEqualTo("first");
        cluster.put(Orders.on("n1", 7, "127.0.0.2"));

        assertThat(running.unavailable()).contains("the address 127.0.0.1 was removed");
        assertThat(TestCall.ordinary(channel).server()).isEqualTo("second");
    }

    @Test
    @Tag("thorough")
    void anAddressThatRefusesDoesNotHideAnother() throws IOException {
        var server = server("second", "127.0.0.2", 0);
        cluster.put(Orders.withAddress(Orders.on("n1", 7, "127.0.0.3"), "b", "127.0.0.2",
                ResourceStatus.State.STATE_ONLINE));

        assertThat(TestCall.ordinary(channel(server.port)).server()).isEqualTo("second");
    }

    @Test
    @Tag("thorough")
    void aNameThatIsDeletedAndUsedAgainIsFollowed() throws IOException {
        var first = server("first", "127.0.0.1", 0);
        server("second", "127.0.0.2", first.port);
        cluster.put(Orders.on("n1", 7, "127.0.0.1"));
        var channel = channel(first.port);
        var running = TestCall.held(channel);

        cluster.delete(Orders.NAME);
        assertThat(running.unavailable()).endsWith("it does not exist in the cluster");
        cluster.put(Orders.on("n1", 20, "127.0.0.2"));

        await("a call succeeds", () -> TestCall.ordinary(channel).status().isOk());
        assertThat(TestCall.ordinary(channel).server()).isEqualTo("second");
    }

    @Test
    void theProbeRateIsBoundedAndDecays() {
        assertThat(Dialer.probeInterval(0)).isEqualTo(15);
        assertThat(Dialer.probeInterval(3_000)).isEqualTo(15);
        assertThat(Dialer.probeInterval(60_000)).isEqualTo(300);
        assertThat(Dialer.probeInterval(Long.MAX_VALUE)).isEqualTo(1_000);
    }
}
