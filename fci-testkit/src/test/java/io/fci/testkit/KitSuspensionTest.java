package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.fci.client.FciClient;
import io.fci.client.PreconditionException;
import io.fci.v1.Settings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class KitSuspensionTest {
    @Test
    void theSameInstanceContinuesUntilItsNodeIsLost(TestCluster cluster, FciClient fci) throws InterruptedException {
        var service = Service.online(cluster);
        var lease = service.nextRun().lease();
        var lost = new CountDownLatch(1);
        var ended = new CountDownLatch(1);
        lease.onLost(lost::countDown);
        lease.onEnded(ended::countDown);

        cluster.suspend("n1");
        assertThat(lost.await(scaled(30), TimeUnit.SECONDS)).isTrue();
        assertThat(lease.remaining()).isZero();
        assertThat(fci.instances().checkOwnership("orders", lease.epoch()).left()).isZero();

        cluster.resume("n1");
        assertThat(lease.validFor(Duration.ofMinutes(1))).isTrue();
        assertThat(fci.instances().checkOwnership("orders", lease.epoch()).left()).isPositive();
        assertThat(cluster.awaitOnline("orders")).isEqualTo(new Owner("n1", lease.epoch()));
        assertThat(ended.getCount()).isOne();

        cluster.suspend("n1");
        cluster.crash("n1");
        assertThat(ended.await(scaled(30), TimeUnit.SECONDS)).isTrue();
        assertThat(cluster.awaitOnline("orders").node()).isEqualTo("n2");
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n2");
        assertThatThrownBy(() -> fci.instances().checkOwnership("orders", lease.epoch()))
                .isInstanceOf(PreconditionException.class);
    }

    @Test
    void aMoveWaitsForTheSuspendedOwner(TestCluster cluster, FciClient fci) {
        var service = Service.online(cluster);
        cluster.suspend("n1");
        var move = fci.groups().move("orders");
        assertThatThrownBy(() -> cluster.suspend("n1")).hasMessageContaining("already suspended");
        assertThat(service.history).containsExactly("start n1");

        cluster.resume("n1");
        move.await(Duration.ofSeconds(30));
        assertThat(service.history).containsExactly("start n1", "stop n1", "start n2");
        assertThatThrownBy(() -> cluster.resume("n1")).hasMessageContaining("not suspended");
    }

    @Test
    void aGroupThatWouldBeKilledCannotBeSuspended(TestCluster cluster, FciClient fci) {
        Service.online(cluster);
        assertThat(fci.async().settings().get().join().getSuspendLimit().getSeconds()).isEqualTo(30);
        fci.settings().update(Settings.newBuilder().setSuspendLimit(Durations.ZERO).build());
        assertThatThrownBy(() -> cluster.suspend("n1")).hasMessageContaining("would kill group 'orders'");
        assertThat(fci.nodes().validate(List.of("cluster.suspend-limit")).getResultsList()).singleElement()
                .satisfies(result -> assertThat(result.getRemedy()).contains("fci settings set suspend_limit=30s"));

        var group = fci.groups().get("orders").toBuilder();
        group.getSpecBuilder().setSuspendLimit(Durations.fromSeconds(5));
        group = fci.groups().update(group.build()).group().toBuilder();
        cluster.suspend("n1");
        cluster.resume("n1");

        group.getSpecBuilder().clearSuspendLimit();
        assertThat(fci.groups().update(group.build()).group().getSpec().hasSuspendLimit()).isFalse();
    }
}
