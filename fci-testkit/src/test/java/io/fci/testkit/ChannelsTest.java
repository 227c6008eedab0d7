package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import io.fci.client.resolver.FciChannels;
import io.fci.v1.ReadOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class ChannelsTest {
    /// Reserved for documentation, so no host has it.
    private static final String VIRTUAL_IP = "192.0.2.50/24";
    private static final Duration WAIT = Duration.ofSeconds(30);

    /// Knows only the health service that is named after its epoch.
    private static AutoCloseable serve(InstanceContext context) throws IOException {
        var health = new HealthStatusManager();
        health.setStatus(Long.toString(context.epoch()), ServingStatus.SERVING);
        var server = NettyServerBuilder.forAddress(context.address(9000)).addService(health.getHealthService()).build()
                .start();
        return () -> assertThat(server.shutdownNow().awaitTermination(scaled(30), TimeUnit.SECONDS)).isTrue();
    }

    private static void start(TestCluster cluster, FailoverInstance group) {
        cluster.register("orders", ChannelsTest::serve);
        cluster.client().groups().create(group.process("/opt/orders/bin/server").toGroup());
    }

    private static FailoverInstance withVirtualIp() {
        return FailoverInstance.named("orders").address(VIRTUAL_IP);
    }

    /// Retries, because the channel learns of a new owner a moment after the test does.
    private static void assertReaches(Channel channel, Owner owner) {
        var health = HealthGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(scaled(30),
                TimeUnit.SECONDS);
        var request = HealthCheckRequest.newBuilder().setService(Long.toString(owner.epoch())).build();
        while (true) {
            try {
                assertThat(health.check(request).getStatus()).isEqualTo(ServingStatus.SERVING);
                return;
            } catch (StatusRuntimeException e) {
                if (health.getCallOptions().getDeadline().isExpired()) {
                    throw e;
                }
            }
        }
    }

    @Test
    void aChannelStaysConnectedThroughASuspension(TestCluster cluster) {
        start(cluster, withVirtualIp());
        var channel = cluster.channel("fci:///orders:9000");
        var owner = cluster.awaitOnline("orders");
        assertReaches(channel, owner);
        var changes = new CopyOnWriteArrayList<ConnectivityState>();
        channel.notifyWhenStateChanged(ConnectivityState.READY, () -> changes.add(channel.getState(false)));

        cluster.suspend(owner.node());
        cluster.resume(owner.node());

        assertThat(cluster.awaitOnline("orders")).isEqualTo(owner);
        assertReaches(channel, owner);
        assertThat(changes).isEmpty();
    }

    @Test
    void aChannelFollowsEveryChangeOfOwner(TestCluster cluster, FciClient fci) {
        start(cluster, withVirtualIp());
        var channel = cluster.channel("fci:///orders:9000");
        assertReaches(channel, cluster.awaitOnline("orders"));

        fci.groups().move("orders").await(WAIT);
        assertReaches(channel, cluster.awaitOnline("orders"));

        var crashed = cluster.owner("orders");
        cluster.crash(crashed);
        assertReaches(channel, cluster.awaitOnline("orders"));

        cluster.restart(crashed);
        cluster.freeze(cluster.owner("orders"));
        assertReaches(channel, cluster.awaitOnline("orders"));

        cluster.loseQuorum();
        cluster.restoreQuorum();
        assertReaches(channel, cluster.awaitOnline("orders"));

        cluster.failResource("orders", "process");
        assertReaches(channel, cluster.awaitOnline("orders"));

        cluster.close();
        assertThat(channel.isShutdown()).isTrue();
    }

    @Test
    void unmodifiedCodeReachesAGroupWithoutAnAddress(TestCluster cluster) {
        start(cluster, FailoverInstance.named("orders"));
        try (var _ = FciChannels.register(cluster.client())) {
            var channel = Grpc.newChannelBuilder("fci:///orders:9000", InsecureChannelCredentials.create()).build();
            try {
                assertReaches(channel, cluster.awaitOnline("orders"));
                cluster.crash(cluster.owner("orders"));
                assertReaches(channel, cluster.awaitOnline("orders"));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void channelsReachAnyCopyOrANamedOne(TestCluster cluster) {
        start(cluster, FailoverInstance.named("orders").everyNode().possibleNodes(List.of("n1", "n2")));
        var any = cluster.channel("fci:///orders:9000");
        var named = cluster.channel("fci:///orders@n2:9000");
        assertReaches(named, cluster.awaitOnline("orders@n2"));

        cluster.crash("n2");
        assertReaches(any, cluster.awaitOnline("orders@n1"));
        cluster.restart("n2");
        assertReaches(named, cluster.awaitOnline("orders@n2"));
        assertReaches(any, cluster.awaitOnline("orders@n1"));
        cluster.crash("n1");

        assertReaches(any, cluster.awaitOnline("orders@n2"));
        assertThatThrownBy(() -> HealthGrpc.newBlockingStub(cluster.channel("orders@n3:9000"))
                .check(HealthCheckRequest.getDefaultInstance())).hasMessageContaining("does not exist");
    }

    @Test
    void clustersInOneJvmKeepTheirInstancesApart(TestCluster cluster) {
        start(cluster, withVirtualIp());
        try (var other = TestCluster.start()) {
            start(other, withVirtualIp());
            assertThat(other.address("orders", 9000)).isNotEqualTo(cluster.address("orders", 9000));
            cluster.loseQuorum();
            assertReaches(other.channel("orders:9000"), other.awaitOnline("orders"));
        }
    }

    @Test
    void aClosedClusterIsNeverResolvedToItsVirtualIp(TestCluster cluster, FciClient fci) {
        var clusterId = fci.groups().list(ReadOptions.getDefaultInstance()).getHeader().getClusterId();
        cluster.close();

        var addresses = new InstanceAddresses();
        assertThat(addresses.addressOf(clusterId, "orders", 7, 9000)).get().hasToString("/127.0.0.1:0");
        assertThat(addresses.addressOf(UUID.randomUUID().toString(), "orders", 7, 9000)).isEmpty();
    }

    @Test
    void badTargetsAreExplained(TestCluster cluster) {
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.channel("fci:///orders"))
                .withMessageContaining("port");
        assertThatThrownBy(() -> HealthGrpc.newBlockingStub(cluster.channel("fci:///unknown:9000"))
                .withDeadlineAfter(scaled(30), TimeUnit.SECONDS).check(HealthCheckRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class).hasMessageContaining("unknown");
    }
}
