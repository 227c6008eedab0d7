package io.fci.acceptance.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.DebianMachines;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@LifecycleScenario
class RemoveAndReplaceIT {
    private static final List<String> VOTERS = List.of("n1", "n2", "n4");
    private static final int DENIED = 7;

    @RegisterExtension
    static final ServingCluster CLUSTER = new ServingCluster(() -> DebianMachines.up(5));

    @Test
    @Order(1)
    void aRemovedNodeThatKeepsRunningGetsNoLeaseLogOrApi() {
        CLUSTER.init("n1");
        CLUSTER.createGroup();
        List.of("n2", "n3", "n4").forEach(CLUSTER::join);
        var before = CLUSTER.moveTo("n3");
        var call = "fci status --as-node --endpoint " + DebianMachines.address("n1") + ":7400";
        CLUSTER.on("n3", call).orFail();
        long leases = leasesOf("n3");
        assertThat(leases).isPositive();

        CLUSTER.partition("n3");
        CLUSTER.dropMembers("n3");
        var mark = CLUSTER.client().awaitFailover(before);
        CLUSTER.fci("node remove n3").orFail();
        // While the daemon cannot ask what became of it, it goes on trying Raft and the leases.
        CLUSTER.on("n3",
                "nft 'add table inet ignorant; add chain inet ignorant out { type filter hook output priority 0;"
                        + " meta skuid fci tcp dport 7400 drop; }'")
                .orFail();
        CLUSTER.heal("n3");
        CLUSTER.fci("node promote n4").orFail();
        CLUSTER.fci("create created-after-the-removal --process '/bin/sleep 1000'").orFail();
        assertThat(CLUSTER.on("n3", call).code()).as("a call with its key").isEqualTo(DENIED);
        CLUSTER.on("n3", "systemctl is-active fci").orFail();

        CLUSTER.on("n3", "nft delete table inet ignorant").orFail();
        assertThat(CLUSTER.awaitExit("n3")).contains("node n3 was removed");
        assertThat(leasesOf("n3")).isEqualTo(leases);
        var search = "grep -rqa created-after-the-removal /var/lib/fci/raft";
        assertThat(CLUSTER.on("n1", search).code()).as("a member has the entry").isZero();
        assertThat(CLUSTER.on("n3", search).code()).as("the removed node lacks it").isEqualTo(1);
        assertThat(CLUSTER.awaitHealthy(VOTERS).incarnations()).containsOnlyKeys(VOTERS);
        CLUSTER.client().assertNoOutageSince(mark);
    }

    @Test
    @Order(2)
    void aDeadMachineIsReplacedByOneAtAnotherAddress() {
        var before = CLUSTER.moveTo("n2");
        CLUSTER.machines().powerOff("n2");
        CLUSTER.dropMembers("n2");
        var mark = CLUSTER.client().awaitFailover(before);
        CLUSTER.install("n5");
        CLUSTER.join("n5", "n2 --replace", "");
        assertThat(CLUSTER.awaitHealthy(VOTERS).failuresTolerated()).isEqualTo(1);
        CLUSTER.client().assertNoOutageSince(mark);

        var moved = CLUSTER.moveTo("n2");
        CLUSTER.machines().powerOn("n2");
        assertThat(CLUSTER.awaitExit("n2")).contains("replaced by another machine");
        assertThat(CLUSTER.observer().nodesWith(ServingCluster.PROCESS)).containsExactly("n5");
        CLUSTER.client().assertNoOutageSince(moved);
    }

    private static long leasesOf(String machine) {
        return CLUSTER.on(machine, "journalctl -u fci -o cat").orFail().out().lines()
                .filter(line -> line.contains("this node is up as incarnation")).count();
    }
}
