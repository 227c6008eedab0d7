package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import io.fci.v1.Event;
import io.fci.v1.FailbackPolicy;
import io.fci.v1.FileSystem;
import io.fci.v1.HealthCheck;
import io.fci.v1.Ipv6TunnelAddress;
import io.fci.v1.Node;
import io.fci.v1.Ocf;
import io.fci.v1.Process;
import io.fci.v1.ReadOutputRequest;
import io.fci.v1.Resource;
import io.fci.v1.SystemdUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class InstancesTest {
    @Test
    void anInstanceGetsTheEnvironmentOfAProcess(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = new Service();
        cluster.register("orders", "api", service);
        fci.groups().create(Service.orders().resource(Resource.newBuilder().setId("api")
                .setProcess(Process.newBuilder().addCommand("/opt/api").putEnvironment("MODE", "test")).build())
                .toGroup());
        var owner = cluster.awaitOnline("orders");

        var context = service.nextRun().context();
        assertThat(context.environment()).containsEntry("MODE", "test").containsEntry("FCI_GROUP", "orders")
                .containsEntry("FCI_RESOURCE", "api").containsEntry("FCI_NODE", owner.node())
                .containsEntry("FCI_EPOCH", Long.toString(owner.epoch())).containsEntry("FCI_ADDRESSES", "127.0.0.1");
        assertThat(context.address(9000)).isEqualTo(cluster.address("orders", 9000))
                .isNotEqualTo(context.address(9001));

        var leaseFile = Path.of(context.environment().get("FCI_LEASE_FILE"));
        assertThat(leaseFile).exists();
        cluster.close();
        assertThat(service.history).containsExactly("start " + owner.node(), "stop " + owner.node());
        assertThat(leaseFile.getParent()).doesNotExist();
    }

    /// Nothing listens on the checked port, and the probe port cannot be bound on a foreign address, so the group would
    /// never come online if the kit used the host's network.
    @Test
    void aProductionSpecificationRunsWithoutTheHost(TestCluster cluster, FciClient fci) {
        var group = FailoverInstance.named("orders").address("192.0.2.50/24")
                .tunnel(Ipv6TunnelAddress.newBuilder().setProtocol("isatap").setPrefix("2001:db8:1::/64").build())
                .address("2001:db8::50/64").networkName("orders.fci.test")
                .resource(Resource.newBuilder().setId("data").setFileSystem(FileSystem.newBuilder()
                        .setDevice("/dev/orders").setDirectory("/srv/orders").setType("ext4")
                        .setSafeWithoutFencing(true)).build())
                .resource(Resource.newBuilder().setSystemdUnit(SystemdUnit.newBuilder().setUnit("orders.service"))
                        .build())
                .resource(Resource.newBuilder().setOcf(Ocf.newBuilder().setAgent("heartbeat:Dummy")).build())
                .resource(Resource.newBuilder().setProcess(Process.newBuilder().addCommand("/opt/api").setUser("api"))
                        .addChecks(HealthCheck.newBuilder().setGrpc(HealthCheck.Grpc.newBuilder().setPort(1)
                                .setAddress("127.0.0.1")))
                        .build())
                .toGroup().toBuilder();
        group.getSpecBuilder().getResourcesBuilder(0).getIpAddressBuilder().setProbePort(59_999);
        fci.groups().create(group.build());
        var first = cluster.awaitOnline("orders");

        fci.groups().move("orders").await(Duration.ofSeconds(30));

        assertThat(cluster.awaitOnline("orders").node()).isNotEqualTo(first.node());
        assertThat(fci.groups().get("orders").getSpec().getResourcesList().getLast().getChecksCount()).isOne();
    }

    @Test
    void callsThatAskOtherNodesAreAnswered(TestCluster cluster, FciClient fci) {
        Service.online(cluster);
        assertThat(fci.nodes().list()).extracting(Node::getName).containsExactly("nodes/n1", "nodes/n2", "nodes/n3");
        assertThat(fci.resources().types().toString()).contains("process").doesNotContain("does not answer");
        try (var output = fci.output(ReadOutputRequest.newBuilder().setName("groups/orders").build())) {
            output.forEachRemaining(part -> assertThat(part.toString()).doesNotContain("does not answer"));
        }
    }

    @Test
    void anUpdateRestartsTheInstanceWithTheNewEnvironment(TestCluster cluster, FciClient fci)
            throws InterruptedException {
        var service = Service.online(cluster);
        service.nextRun();
        var group = fci.groups().get("orders").toBuilder();
        group.getSpecBuilder().getResourcesBuilder(1).getProcessBuilder().putEnvironment("MODE", "new");

        fci.groups().update(group.build(), request -> request.setAllowDisruption(true));

        assertThat(service.nextRun().context().environment()).containsEntry("MODE", "new");
    }

    @Test
    void anExitIsReportedAndTheInstanceRestarts(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = Service.online(cluster);

        service.nextRun().context().exit(3);

        service.nextRun();
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n1");
        assertThat(fci.events().list(_ -> {})).extracting(Event::getMessage)
                .anyMatch(message -> message.contains("exited with status 3"));
    }

    @Test
    void aFailedStartFailsOverAndNamesItsCause(TestCluster cluster, FciClient fci) {
        cluster.register("orders", context -> {
            if (context.node().equals("n1")) {
                throw new IOException("disk full");
            }
            return () -> {};
        });
        fci.groups().create(Service.orders().preferredNodes(List.of("n1", "n2")).toGroup());

        assertThat(cluster.awaitOnline("orders").node()).isEqualTo("n2");
        assertThat(fci.events().list(_ -> {})).extracting(Event::getMessage)
                .anyMatch(message -> message.contains("disk full"));
    }

    @Test
    void aCrashInterruptsAStartAndClosesItsResult(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = new Service();
        cluster.register("orders", context -> {
            var instance = service.start(context);
            if (context.node().equals("n1")) {
                assertThatThrownBy(() -> new CountDownLatch(1).await(scaled(30), TimeUnit.SECONDS))
                        .isInstanceOf(InterruptedException.class);
            }
            return instance;
        });
        fci.groups().create(Service.orders().preferredNodes(List.of("n1", "n2")).toGroup());
        service.nextRun();

        cluster.crash(cluster.owner("orders"));

        cluster.awaitOnline("orders");
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n2");
    }

    @Test
    void timersRunSoThatAGroupFailsBack(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = new Service();
        cluster.register("orders", service);
        fci.groups().create(Service.orders().preferredNodes(List.of("n1")).failback(FailbackPolicy.newBuilder()
                .setMode(FailbackPolicy.Mode.MODE_IMMEDIATE).setStableFor(Durations.fromSeconds(1)).build()).toGroup());
        service.nextRun();
        cluster.crash("n1");
        service.nextRun();

        cluster.restart("n1");

        assertThat(service.nextRun().context().node()).isEqualTo("n1");
    }
}
