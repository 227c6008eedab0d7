package io.fci.acceptance.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.DebianMachines;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@LifecycleScenario
class QuorumLossIT {
    @RegisterExtension
    static final ServingCluster CLUSTER = new ServingCluster(() -> DebianMachines.up(4));

    @Test
    @Order(1)
    void aVoterRecoversAloneAndTheOldMembersStopUntilTheyRejoin() {
        CLUSTER.init("n1");
        var before = CLUSTER.createGroup();
        List.of("n2", "n3", "n4").forEach(CLUSTER::join);
        List.of("n1", "n2").forEach(CLUSTER.machines()::powerOff);
        CLUSTER.awaitStoppedEverywhere();
        CLUSTER.dropMembers("n1", "n2", "n4");

        CLUSTER.on("n3", "systemctl stop fci").orFail();
        var incomplete = CLUSTER.on("n3", "fci recover --others-are-off n1,n2 --yes");
        assertThat(incomplete.code()).isEqualTo(2);
        assertThat(incomplete.err()).contains("n1, n2, n4 must all be off");
        assertThat(CLUSTER.on("n3", "fci recover --others-are-off n1,n2,n4 --yes").orFail().out())
                .contains("log of n3", "Only voter:    n3", "fci token NAME --replace", "still running on n4");
        CLUSTER.on("n3", "systemctl start fci").orFail();
        var mark = CLUSTER.client().awaitFailover(before);
        assertThat(mark.server().node()).isEqualTo("n3");

        // One at a time: together they would be a quorum, which only the operator can rule out.
        for (var old : List.of("n4", "n1", "n2")) {
            CLUSTER.machines().powerOn(old);
            assertThat(CLUSTER.awaitExit(old)).contains("recovered without node " + old, "fci token " + old);
        }
        List.of("n1", "n2", "n4").forEach(old -> CLUSTER.join(old, old + " --replace", ""));
        assertThat(CLUSTER.awaitHealthy(List.of("n1", "n2", "n3")).failuresTolerated()).isEqualTo(1);
        CLUSTER.client().assertNoOutageSince(mark);
    }

    @Test
    @Order(2)
    void aNonVoterRecoversFromItsSnapshot() {
        var before = CLUSTER.client().awaitAnswer();
        List.of("n1", "n2", "n3").forEach(CLUSTER.machines()::powerOff);
        CLUSTER.on("n4", "systemctl stop fci").orFail();
        assertThat(CLUSTER.on("n4", "fci recover --others-are-off n1,n2,n3 --yes").orFail().out())
                .contains("snapshot of the non-voter n4", "or more behind", "Groups:        web");
        CLUSTER.on("n4", "systemctl start fci").orFail();
        assertThat(CLUSTER.client().awaitFailover(before).server().node()).isEqualTo("n4");
        CLUSTER.await("n4 is the only voter", view -> view.hasSettledOn(List.of("n4")));
    }
}
