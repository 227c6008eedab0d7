package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.fci.client.FciClient;
import io.fci.client.MaybeDoneException;
import io.fci.client.PreconditionException;
import io.fci.client.UnavailableException;
import io.fci.client.WatchEvent;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.ErrorReason;
import io.fci.v1.Event;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.GroupServiceGrpc;
import io.fci.v1.ObjectKind;
import io.fci.v1.ReadOptions;
import io.fci.v1.SafetyPolicy;
import io.fci.v1.WatchRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class FaultsTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final Duration SHORT_BUDGET = Duration.ofSeconds(1);

    @Test
    void aCrashEndsTheLeaseAndTheInstanceBeforeTheSuccessorStarts(TestCluster cluster, FciClient fci)
            throws InterruptedException {
        var service = Service.online(cluster);
        var first = service.nextRun();
        var lost = new CountDownLatch(1);
        first.lease().onLost(lost::countDown);
        assertThat(first.lease().validFor(Duration.ofMinutes(10))).isTrue();

        cluster.crash("n1");

        assertThat(first.lease().remaining()).isZero();
        assertThat(lost.await(scaled(30), TimeUnit.SECONDS)).isTrue();
        assertThat(cluster.awaitOnline("orders")).isEqualTo(new Owner("n2", service.nextRun().lease().epoch()));
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n2");
        assertThat(fci.events().list(_ -> {})).filteredOn(event -> event.getReason().equals("NODE_LOST"))
                .extracting(Event::getSubject).containsExactly("nodes/n1");
    }

    @Test
    void aRestartedNodeServesOnItsPortAndTakesGroupsAgain(TestCluster cluster) {
        Service.online(cluster);
        try (var onlyN1 = FciClient.builder().endpoints(cluster.endpoint("n1")).plaintext().build();
                var impatient = FciClient.builder().endpoints(cluster.endpoint("n1")).plaintext().budget(SHORT_BUDGET)
                        .build()) {
            assertThat(onlyN1.nodes().list()).hasSize(3);
            cluster.crash("nodes/n1");
            assertThatThrownBy(() -> impatient.groups().get("orders")).isInstanceOf(UnavailableException.class);

            cluster.restart("n1");

            cluster.awaitOnline("orders");
            onlyN1.groups().move("orders", request -> request.setNode("nodes/n1")).await(WAIT);
            assertThat(cluster.owner("groups/orders")).isEqualTo("n1");
        }
    }

    @Test
    void aWatchFollowsTheFailoverOfItsOwnNode(TestCluster cluster, FciClient fci) {
        Service.online(cluster);
        try (var watch = fci.watch(WatchRequest.newBuilder().addKinds(ObjectKind.OBJECT_KIND_GROUP).build())) {
            assertThat(watch.next(WAIT).orElseThrow()).isInstanceOf(WatchEvent.Put.class);
            // Each node is crashed in turn, so the one that serves the watch is among them.
            for (var node : cluster.nodes()) {
                cluster.crash(node);
                cluster.awaitOnline("orders");
                cluster.restart(node);
                cluster.awaitOnline("orders");
                fci.groups().clear("orders", _ -> {});
            }
            long expected = cluster.awaitOnline("orders").epoch();
            long seen = 0;
            while (seen < expected) {
                if (watch.next(WAIT).orElseThrow() instanceof WatchEvent.Put put) {
                    seen = put.object().getGroup().getStatus().getOwnerEpoch();
                }
            }
            assertThat(seen).isEqualTo(expected);
        }
    }

    @Test
    void aFrozenNodeKeepsItsInstanceWithoutALease(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = Service.online(cluster);
        var old = service.nextRun();

        cluster.freeze("n1");

        assertThat(cluster.awaitOnline("orders").epoch()).isGreaterThan(old.context().epoch());
        assertThat(service.history).containsExactly("start n1", "start n2");
        assertThat(old.lease().remaining()).isZero();
        assertThatThrownBy(() -> fci.instances().checkOwnership("orders", old.context().epoch()))
                .isInstanceOfSatisfying(PreconditionException.class,
                        e -> assertThat(e.reason()).isEqualTo(ErrorReason.ERROR_REASON_NOT_OWNER));
        cluster.restart("n1");
        assertThat(service.history).containsExactly("start n1", "start n2", "stop n1");
    }

    @Test
    void withoutAQuorumOnlyLocalReadsWorkAndServicesStop(TestCluster cluster, FciClient fci)
            throws InterruptedException {
        var service = Service.online(cluster);
        var first = service.nextRun();
        long epoch = first.context().epoch();
        try (var owner = FciClient.builder().endpoints(cluster.endpoint("n1")).plaintext().build()) {
            assertThat(owner.instances().checkOwnership("orders", epoch).left()).isPositive();

            cluster.loseQuorum();

            assertThat(owner.instances().checkOwnership("orders", epoch).left()).isZero();
        }
        assertThat(service.history).containsExactly("start n1", "stop n1");
        assertThat(first.lease().remaining()).isZero();
        var channel = Grpc.newChannelBuilder(cluster.endpoint("n2"), InsecureChannelCredentials.create()).build();
        try {
            var groups = GroupServiceGrpc.newBlockingStub(channel).withDeadlineAfter(scaled(30), TimeUnit.SECONDS);
            var get = GetGroupRequest.newBuilder().setName("groups/orders");
            assertNoQuorum(() -> groups.getGroup(get.build()));
            assertNoQuorum(() -> groups.createGroup(CreateGroupRequest.newBuilder()
                    .setGroup(Service.orders().toGroup().toBuilder().setName("groups/other")).build()));
            assertThat(groups.getGroup(get.setRead(ReadOptions.newBuilder()
                    .setConsistency(ReadOptions.Consistency.CONSISTENCY_LOCAL)).build()).getGroup().getName())
                    .isEqualTo("groups/orders");
        } finally {
            channel.shutdownNow();
        }

        cluster.restoreQuorum();

        assertThat(cluster.awaitOnline("orders").epoch()).isGreaterThan(epoch);
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n1");
        assertThat(fci.groups().list()).hasSize(1);
    }

    private static void assertNoQuorum(Runnable call) {
        var status = catchThrowableOfType(StatusRuntimeException.class, call::run).getStatus();
        assertThat(status.getCode()).as(status.toString()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).contains("cannot reach a quorum");
    }

    @Test
    void theLastNodeStopsItsInstancesUntilAnotherReturns(TestCluster cluster) {
        var service = Service.online(cluster);
        cluster.crash("n2");
        cluster.crash("n3");
        assertThat(service.history).containsExactly("start n1", "stop n1");
        assertThatThrownBy(cluster::restoreQuorum).hasMessageContaining("too many nodes are down");

        cluster.restart("n2");

        assertThat(cluster.awaitOnline("orders").node()).isEqualTo("n1");
        assertThat(cluster.client().events().list(_ -> {})).filteredOn(event -> event.getReason().equals("NODE_LOST"))
                .extracting(Event::getSubject).containsExactlyInAnyOrder("nodes/n2", "nodes/n3");
    }

    @Test
    void aManualTakeoverWaitsForTheOperator(TestCluster cluster, FciClient fci) {
        fci.groups().create(Service.orders().takeover(SafetyPolicy.Takeover.TAKEOVER_MANUAL).toGroup());
        var first = cluster.awaitOnline("orders");
        cluster.crash(first.node());
        assertThat(fci.groups().get("orders").getStatus().getState().name()).endsWith("RECOVERING");

        fci.nodes().confirmDown(first.node(), request -> request.setConfirmName(first.node()));

        assertThat(cluster.awaitOnline("orders").node()).isNotEqualTo(first.node());
    }

    @Test
    void aDroppedResponseIsRetriedAndAppliedOnce(TestCluster cluster, FciClient fci) {
        cluster.dropNextResponse();
        assertThat(fci.groups().list()).isEmpty();
        fci.groups().create(Service.orders().toGroup(), request -> request.setValidateOnly(true));
        assertThat(cluster.droppedResponses()).isZero();

        fci.groups().create(Service.orders().toGroup());

        assertThat(cluster.droppedResponses()).isOne();
        assertThat(fci.events().list(_ -> {})).extracting(Event::getReason).containsOnlyOnce("GROUP_CREATED");
    }

    @Test
    void droppingAllResponsesLeavesTheOutcomeUnknown(TestCluster cluster, FciClient fci) {
        try (var impatient = cluster.clientBuilder().budget(SHORT_BUDGET.multipliedBy(2)).build()) {
            cluster.dropResponses();
            var unknown = catchThrowableOfType(MaybeDoneException.class,
                    () -> impatient.groups().create(Service.orders().toGroup()));
            cluster.restoreResponses();

            assertThat(fci.groups().create(Service.orders().toGroup(),
                    request -> request.setRequestId(unknown.requestId())).group().getName())
                    .isEqualTo("groups/orders");
        }
    }

    @Test
    void aRepeatedReadModifyWriteIsNotAppliedTwice(FciClient fci) {
        fci.groups().create(Service.orders().toGroup());
        ThrowingCallable append = () -> fci.groups().update("orders",
                group -> group.toBuilder().putLabels("count", group.getLabelsOrDefault("count", "") + "i").build(),
                request -> request.setRequestId("once"));

        assertThatCode(append).doesNotThrowAnyException();
        assertThatCode(append).hasMessageContaining("has already been applied");
        assertThat(fci.groups().get("orders").getLabelsMap()).containsEntry("count", "i");
    }

    @Test
    void aFailedResourceRestartsOnceAndThenFailsOver(TestCluster cluster) {
        var service = Service.online(cluster);
        var first = cluster.awaitOnline("orders");

        cluster.failResource("orders", "process");
        assertThat(cluster.awaitOnline("orders")).isEqualTo(first);
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n1");

        cluster.failResource("orders", "process");
        assertThat(cluster.awaitOnline("orders").node()).isEqualTo("n2");
        assertThat(service.history).endsWith("stop n1", "start n2");
    }

    @Test
    void drainsMovesAndExplanationsUseTheRealRules(TestCluster cluster, FciClient fci) {
        var service = Service.online(cluster);

        fci.nodes().drain("n1", _ -> {}).orElseThrow().await(WAIT);
        assertThat(cluster.awaitOnline("orders").node()).isEqualTo("n2");
        assertThat(fci.groups().explain("orders", ReadOptions.getDefaultInstance()).getHeadline()).contains("n2");
        fci.groups().move("orders").await(WAIT);
        fci.groups().offline("orders");
        cluster.awaitOffline("orders");

        assertThat(service.history)
                .isEqualTo(List.of("start n1", "stop n1", "start n2", "stop n2", "start n3", "stop n3"));
    }
}
