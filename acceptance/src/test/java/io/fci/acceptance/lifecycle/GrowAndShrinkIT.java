package io.fci.acceptance.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.DebianMachines;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@LifecycleScenario
class GrowAndShrinkIT {
    @RegisterExtension
    static final ServingCluster CLUSTER = new ServingCluster(() -> DebianMachines.up(5));

    @Test
    void oneVoterBecomesFiveAndOneAgainWithoutAnOutage() {
        CLUSTER.init("n1");
        var mark = CLUSTER.createGroup();
        CLUSTER.join("n2");
        CLUSTER.awaitHealthy(List.of("n1"));
        List.of("n3", "n4", "n5").forEach(CLUSTER::join);
        var incarnations = CLUSTER.awaitHealthy(List.of("n1", "n2", "n3")).incarnations();
        CLUSTER.fci("node promote n4 n5").orFail();
        var voters = new ArrayList<>(CLUSTER.machines().nodes());
        assertThat(CLUSTER.awaitHealthy(voters).failuresTolerated()).isEqualTo(2);
        CLUSTER.client().assertNoOutageSince(mark);

        // The owner becomes a non-voter, and the cluster ends on none of the machines that it began with.
        for (var node : List.of("n1", "n2", "n3", "n4")) {
            CLUSTER.fci("node demote " + node).orFail();
            voters.remove(node);
            assertThat(CLUSTER.awaitHealthy(voters).incarnations()).as("no node has lost its lease")
                    .isEqualTo(incarnations);
        }
        CLUSTER.client().assertNoOutageSince(mark);

        var moved = CLUSTER.moveTo("n5");
        for (var node : List.of("n1", "n2", "n3", "n4")) {
            CLUSTER.on(node, "systemctl disable --now fci").orFail();
            CLUSTER.dropMembers(node);
            CLUSTER.await(node + " is down", view -> !view.seen().node(node).up());
            CLUSTER.fci("node remove " + node).orFail();
        }
        assertThat(CLUSTER.awaitHealthy(voters).incarnations()).isEqualTo(Map.of("n5", incarnations.get("n5")));
        CLUSTER.client().assertNoOutageSince(moved);
    }
}
