package io.fci.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.FailoverInstance;
import io.fci.v1.Requirement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class KitRequirementsTest {
    private static final String LINK = "link:absent0";

    private static void createWeb(TestCluster cluster) {
        var link = Requirement.newBuilder().setLink("absent0");
        link.getIntervalBuilder().setNanos(100_000_000);
        cluster.client().groups().create(FailoverInstance.named("web").address("192.0.2.5/24")
                .preferredNodes(List.of("n1", "n2", "n3")).requires(link.build()).toGroup());
    }

    @Test
    void theGroupSkipsAFailingStandbyAndUsesItAfterItsRecovery(TestCluster cluster) {
        createWeb(cluster);
        assertThat(cluster.awaitOnline("web").node()).isEqualTo("n1");

        cluster.failRequirement("n2", LINK);
        cluster.failRequirement("n1", LINK);
        assertThat(cluster.awaitOnline("web").node()).isEqualTo("n3");

        cluster.failRequirement("n3", LINK);
        assertThat(cluster.awaitOnline("web").node()).isEqualTo("n3");
        assertThat(cluster.client().groups().get("web").getStatus().getRequirementWarning()).contains(LINK);

        cluster.restoreRequirement("n2", LINK);
        assertThat(cluster.awaitOnline("web").node()).isEqualTo("n2");
    }

    @Test
    void aNewIncarnationChecksAgain(TestCluster cluster) {
        createWeb(cluster);
        cluster.awaitOnline("web");
        cluster.loseQuorum();
        cluster.failRequirement("n1", LINK);
        cluster.failRequirement("n2", LINK);
        cluster.restoreQuorum();

        assertThat(cluster.awaitOnline("web").node()).isEqualTo("n3");
    }

    @Test
    void aMisspeltRequirementIsRefused(TestCluster cluster) {
        createWeb(cluster);
        assertThatThrownBy(() -> cluster.failRequirement("n1", "link:eth0")).hasMessageContaining(LINK);
        assertThatThrownBy(() -> cluster.restoreRequirement("n1", LINK)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aGroupWaitsForTheGroupThatItRequires(TestCluster cluster) {
        var groups = cluster.client().groups();
        groups.create(FailoverInstance.named("db").process("/opt/db").offline().toGroup());
        groups.create(FailoverInstance.named("app").process("/opt/app").requiresGroup("db").toGroup());
        assertThat(groups.get("app").getStatus().getOwner()).isEmpty();

        groups.online("db");

        assertThat(cluster.awaitOnline("app").epoch()).isGreaterThan(cluster.awaitOnline("db").epoch());
    }
}
