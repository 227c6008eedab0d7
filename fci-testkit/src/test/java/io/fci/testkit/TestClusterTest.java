package io.fci.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class TestClusterTest {
    private static final Duration SHORT = Duration.ofSeconds(2);

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 7})
    void aClusterRunsUntilItsQuorumIsGone(int size) {
        try (var cluster = TestCluster.builder().nodes(size).zone("Example.COM.").start()) {
            var service = new Service();
            cluster.register("orders", service);
            cluster.client().groups().create(Service.orders().networkName("orders.example.com").toGroup());
            assertThat(cluster.endpoints()).hasSize(size).doesNotHaveDuplicates();
            for (int lost = 0; lost < size / 2; lost++) {
                cluster.crash(cluster.awaitOnline("orders").node());
            }
            var last = cluster.awaitOnline("orders");

            cluster.crash(last.node());
            assertThat(service.history).hasSize(2 * (size / 2 + 1)).endsWith("stop " + last.node());

            cluster.restart(last.node());
            assertThat(cluster.awaitOnline("orders").epoch()).isGreaterThan(last.epoch());
        }
    }

    @Test
    void misuseIsExplained() {
        assertThatIllegalArgumentException().isThrownBy(() -> TestCluster.builder().nodes(2))
                .withMessageContaining("1, 3, 5 or 7");
        assertThatIllegalArgumentException().isThrownBy(() -> TestCluster.builder().timeout(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> TestCluster.builder().zone("a b"));
        var cluster = TestCluster.start();
        try (cluster) {
            cluster.client().groups().create(Service.orders().toGroup());
            cluster.awaitOnline("orders");
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.crash("n4"))
                    .withMessageContaining("[n1, n2, n3]");
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.awaitOnline("order"))
                    .withMessageContaining("[orders]");
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.failResource("orders", "api"))
                    .withMessageContaining("[ip, process]");
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.address("orders", 0));
            assertThatIllegalStateException().isThrownBy(() -> cluster.register("orders", new Service()))
                    .withMessageContaining("already started");
            cluster.register("other", new Service());
            assertThatIllegalStateException().isThrownBy(() -> cluster.register("other", "api", new Service()))
                    .withMessageContaining("already registered");
            assertThatIllegalStateException().isThrownBy(() -> cluster.restart("n1")).withMessageContaining("running");
            assertThatIllegalStateException().isThrownBy(cluster::restoreQuorum);
            cluster.crash("n3");
            assertThatIllegalStateException().isThrownBy(() -> cluster.freeze("n3")).withMessageContaining("down");
            cluster.loseQuorum();
            assertThatIllegalStateException().isThrownBy(cluster::loseQuorum);
            assertThatIllegalStateException().isThrownBy(() -> cluster.failResource("orders", "ip"))
                    .withMessageContaining("no quorum");
        }
        assertThatIllegalStateException().isThrownBy(() -> cluster.crash("n1")).withMessageContaining("closed");
    }

    @Test
    void aRegistrationForAnUnknownResourceIsReported() {
        try (var cluster = TestCluster.start()) {
            cluster.register("orders", "api", new Service());
            cluster.client().groups().create(Service.orders().toGroup());
            assertThatIllegalStateException().isThrownBy(() -> cluster.awaitOnline("orders"))
                    .withMessageContaining("its processes are [process]");
        }
    }

    @Test
    void aTimeoutCarriesTheExplanationAndTheFailureOfTheService() {
        try (var cluster = TestCluster.builder().timeout(SHORT).start()) {
            cluster.register("orders", _ -> {
                throw new IOException("disk full");
            });
            var operation = cluster.client().groups().create(Service.orders().toGroup()).operation().orElseThrow();
            assertThatThrownBy(() -> operation.await(Duration.ofSeconds(30))).hasMessageContaining("disk full");

            assertThatThrownBy(() -> cluster.awaitOnline("orders")).isInstanceOf(AssertionError.class)
                    .hasMessageContaining("was not online within 2000 ms").hasMessageContaining("disk full")
                    .hasCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void aStaleOwnerDoesNotSatisfyAWait() {
        try (var cluster = TestCluster.builder().timeout(SHORT).start()) {
            cluster.client().groups().create(Service.orders().toGroup()).operation().orElseThrow()
                    .await(Duration.ofSeconds(30));
            cluster.loseQuorum();
            assertThatThrownBy(() -> cluster.owner("orders")).isInstanceOf(AssertionError.class)
                    .hasMessageContaining("no quorum");
        }
    }

    @Test
    void anInstanceThatHasExitedDoesNotSatisfyAWait() {
        var context = new CompletableFuture<InstanceContext>();
        var release = new CompletableFuture<Boolean>();
        try (var cluster = TestCluster.builder().timeout(SHORT).start()) {
            cluster.register("orders", started -> {
                context.complete(started);
                return release::join;
            });
            cluster.client().groups().create(Service.orders().toGroup()).operation().orElseThrow()
                    .await(Duration.ofSeconds(30));
            try {
                context.join().exit(1);
                assertThatThrownBy(() -> cluster.awaitOnline("orders")).isInstanceOf(AssertionError.class);
            } finally {
                release.complete(true);
            }
        }
    }

    @Test
    void anInstanceThatDoesNotStopBlocksItsSuccessor() {
        var release = new CompletableFuture<Boolean>();
        try (var cluster = TestCluster.builder().timeout(SHORT).start()) {
            cluster.register("orders", _ -> release::join);
            cluster.client().groups().create(Service.orders().toGroup()).operation().orElseThrow()
                    .await(Duration.ofSeconds(30));
            var owner = cluster.awaitOnline("orders");
            try {
                assertThatIllegalStateException().isThrownBy(() -> cluster.crash(owner.node()))
                        .withMessageContaining("orders/process on " + owner.node() + " did not stop");
                // Another fault must not complete that failover either.
                var other = cluster.nodes().stream().filter(node -> !node.equals(owner.node())).findFirst();
                cluster.crash(other.orElseThrow());
                assertThatIllegalStateException().isThrownBy(() -> cluster.restart(other.orElseThrow()))
                        .withMessageContaining("did not stop");
                assertThat(cluster.client().groups().get("orders").getStatus().getOwner())
                        .isEqualTo("nodes/" + owner.node());
            } finally {
                release.complete(true);
            }
        }
    }

    @Test
    void closeReportsAnInstanceThatFailedToClose() {
        var cluster = TestCluster.start();
        cluster.register("orders", _ -> () -> {
            throw new IOException("cannot flush");
        });
        cluster.client().groups().create(Service.orders().toGroup());
        cluster.awaitOnline("orders");
        assertThatIllegalStateException().isThrownBy(cluster::close).withRootCauseInstanceOf(IOException.class);
    }
}
