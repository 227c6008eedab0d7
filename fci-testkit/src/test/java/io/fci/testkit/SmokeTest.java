package io.fci.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(FciExtension.class)
class SmokeTest {
    @Test
    void aGroupFailsOverUnderANewEpoch(TestCluster cluster, FciClient fci) {
        fci.groups().create(FailoverInstance.named("orders").address("192.0.2.50/24").networkName("orders.fci.test")
                .process("/opt/orders/bin/server").toGroup());
        var first = cluster.awaitOnline("orders");

        cluster.crash(first.node());

        var second = cluster.awaitOnline("orders");
        assertThat(second.node()).isNotEqualTo(first.node());
        assertThat(second.epoch()).isGreaterThan(first.epoch());
        var status = fci.groups().get("orders").getStatus();
        assertThat(status.getOwner()).isEqualTo("nodes/" + second.node());
        assertThat(status.getOwnerEpoch()).isEqualTo(second.epoch());
    }
}
