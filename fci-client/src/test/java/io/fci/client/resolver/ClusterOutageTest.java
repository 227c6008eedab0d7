package io.fci.client.resolver;

import static io.fci.v1.GroupStatus.State.STATE_STARTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.client.FciClient;
import io.fci.v1.GroupStatus;
import io.fci.v1.ResourceStatus;
import io.grpc.Status;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A channel whose cluster is unreachable, refuses it or lags.
@Tag("thorough")
class ClusterOutageTest extends ChannelFixture {
    private static final String VIP = "127.0.0.1";

    @ParameterizedTest
    @EnumSource
    void itReconnectsWithoutTheClusterAlsoAfterIdleMode(Way way) throws IOException {
        var first = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(way, first.port);
        TestCall.ordinary(channel).server();

        cluster.close();
        first.close();
        awaitReason(channel, "its current state is unknown");
        server("second", VIP, first.port);
        assertThat(TestCall.ordinary(channel).server()).isEqualTo("second");

        channel.enterIdle();
        await("the idle channel has stopped its watch", () -> !SharingTest.watchThreadExists());
        assertThat(TestCall.ordinary(channel).server()).isEqualTo("second");
    }

    @Test
    void itFindsTheNewOwnerIfTheClusterIsLostDuringTheMove() throws IOException {
        var server = server("second", VIP, 0);
        cluster.put(Orders.inState(Orders.withAddress(Orders.on("n2", 9), "vip", VIP,
                ResourceStatus.State.STATE_STARTING), STATE_STARTING));
        var channel = channel(server.port);
        awaitReason(channel, "none of its addresses is online");
        assertThat(server.connections).hasValue(0);

        cluster.close();

        assertThat(TestCall.waitForReady(channel).server()).isEqualTo("second");
    }

    @Test
    void afterAnOutageItTakesASnapshotInsteadOfReplayingOldStates() throws IOException {
        var server = server("first", VIP, 0);
        cluster.put(Orders.on("n1", 7, VIP));
        var channel = channel(server.port);
        TestCall.ordinary(channel).server();
        server.close();
        cluster.refuse(Status.UNAVAILABLE);
        awaitReason(channel, "its current state is unknown");
        server("second", VIP, server.port);
        var running = TestCall.held(channel);
        int snapshots = cluster.snapshots.get();

        cluster.put(Orders.on("n2", 9, VIP));
        cluster.refuse(Status.OK);

        assertThat(running.unavailable()).contains("during the call to it,").endsWith("online on n2 (epoch 9)");
        assertThat(cluster.snapshots).hasValue(snapshots + 1);
    }

    @Test
    void aRefusalAndALaggingSnapshotDisturbNoCall() throws IOException {
        var older = server("older", "127.0.0.1", 0);
        server("newer", "127.0.0.2", older.port);
        cluster.put(Orders.on("n2", 9, "127.0.0.2"));
        var channel = channel(older.port);
        var running = TestCall.held(channel);

        cluster.refuse(Status.PERMISSION_DENIED);
        cluster.rewind(50, Orders.on("n1", 7, "127.0.0.1"));
        cluster.refuse(Status.OK);
        await("the watch has the old snapshot", () -> cluster.openWatches() == 1);
        cluster.delete(Orders.NAME);
        cluster.rewind(200, Orders.on("n2", 9, "127.0.0.2"));
        cluster.put(Orders.on("n3", 11, "127.0.0.2"));

        assertThat(running.unavailable()).endsWith("now it is online on n3 (epoch 11)");
        assertThat(older.connections).hasValue(0);
    }

    @Test
    void aLaggingSnapshotAfterIdleModeIsIgnored() throws IOException {
        var older = server("older", "127.0.0.1", 0);
        server("newer", "127.0.0.2", older.port);
        cluster.put(Orders.on("n2", 9, "127.0.0.2"));
        var channel = channel(older.port);
        TestCall.ordinary(channel).server();
        channel.enterIdle();
        await("the idle channel has closed its watch", () -> cluster.openWatches() == 0);

        cluster.rewind(50, Orders.on("n1", 7, "127.0.0.1"));

        assertThat(TestCall.ordinary(channel).server()).isEqualTo("newer");
    }

    @Test
    void aGroupThatTheWatchedNodeHasNotAppliedYetIsFound() throws IOException {
        var server = server("first", VIP, 0);
        cluster.lagBehind(Orders.on("n1", 7, VIP));

        assertThat(TestCall.ordinary(channel(server.port)).server()).isEqualTo("first");
    }

    @Test
    void aNewOwnerWhoseHostCannotBeResolvedStillEndsTheCallsToTheOldOne() throws IOException {
        var first = server("first", "127.0.0.1", 0);
        server("second", "127.0.0.2", first.port);
        // The JDK rejects this host without a DNS query.
        cluster.setHost("n2", "[unknown]");
        cluster.put(Orders.on("n1", 7));
        var channel = channel(first.port);
        var running = TestCall.held(channel);

        cluster.put(Orders.on("n2", 9));

        assertThat(running.unavailable()).contains("the owner changed", "n2 (epoch 9)", "[unknown]");
        var patient = TestCall.waitForReady(channel);
        cluster.setHost("n2", "127.0.0.2");
        assertThat(patient.server()).isEqualTo("second");
    }

    @Test
    void anAbsenceIsNotReportedAsCurrentWithoutTheCluster() {
        var channel = channel(9000);
        awaitReason(channel, "it does not exist");

        cluster.close();

        awaitReason(channel, "its current state is unknown; when the cluster last reported, it does not exist");
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE_ONLINE", "STATE_PARTIALLY_ONLINE", "STATE_STARTING", "STATE_BLOCKED"})
    void theWatchLeavesTheOwnerSoThatItOutlivesItsCrash(GroupStatus.State state) throws IOException {
        var owner = closing(new ScriptedCluster("n1"));
        var server = server("first", VIP, 0);
        owner.put(Orders.inState(Orders.on("n1", 7, VIP), state));
        cluster.put(Orders.inState(Orders.on("n1", 7, VIP), state));
        client = closing(FciClient.builder().endpoints("127.0.0.1:" + owner.port(), "127.0.0.1:" + cluster.port())
                .plaintext().build());
        var running = TestCall.held(channel(server.port));

        await("the watch has moved", () -> {
            owner.sendBookmarks();
            return owner.openWatches() == 0 && cluster.openWatches() == 1;
        });
        cluster.put(Orders.on("n2", 9, VIP));

        assertThat(running.unavailable()).contains("the owner changed");
    }

    /// One test, because both cases take the five seconds that an ordinary call waits.
    @Test
    void ordinaryCallsStopWaitingForAnUnreachableClusterAndForAClosedPort() throws IOException {
        var server = server("first", VIP, 0);
        server.close();
        cluster.put(Orders.on("n1", 7, VIP));
        var toClosedPort = channel(server.port);
        var refused = TestCall.ordinary(toClosedPort);
        var patient = TestCall.waitForReady(toClosedPort);
        var gone = new ScriptedCluster("n1");
        client = closing(gone.client());
        gone.close();

        assertThat(TestCall.ordinary(channel(server.port)).unavailable()).contains("the cluster is unreachable");
        assertThat(refused.unavailable()).contains("cannot connect to port " + server.port + " of 127.0.0.1");
        server("late", VIP, server.port);
        assertThat(patient.server()).isEqualTo("late");
    }
}
