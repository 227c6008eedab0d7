package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.fci.cli.FakeCluster;
import io.fci.v1.ClusterHealth;
import io.fci.v1.CopyStatus;
import io.fci.v1.Group;
import io.fci.v1.GroupStatus;
import io.fci.v1.Membership;
import io.fci.v1.Node;
import io.fci.v1.NodeStatus;
import io.fci.v1.RequirementStatus;
import io.fci.v1.ResponseHeader;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusScreenTest {
    private static final ClusterHealth HEALTH = ClusterHealth.getDefaultInstance();
    private static final MembershipSummary NODES = new MembershipSummary(Stream.of("n1", "n2", "n3")
            .map(name -> Node.newBuilder()
                    .setName("nodes/" + name).setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.STATE_UP))
                    .build())
            .toList(), Membership.getDefaultInstance());

    private static List<String> lines(Group group, boolean detailed) {
        return new StatusScreen(ResponseHeader.newBuilder().setLeader("nodes/n1").build(), NODES, List.of(group), true,
                HEALTH).lines(detailed);
    }

    private static GroupStatus.Obstacle obstacle(String node) {
        return GroupStatus.Obstacle.newBuilder().setNode(node).setMessage("has no program /usr/sbin/nginx").build();
    }

    private static StatusScreen screen(int tolerated, boolean quorum) {
        return new StatusScreen(
                ResponseHeader.newBuilder().setLeader("nodes/n1").setFailuresTolerated(tolerated).build(),
                NODES, List.of(), quorum, HEALTH);
    }

    @Test
    void aReminderIsShownWithAQuorumAndPassesTheCheck() {
        var health = ClusterHealth.newBuilder().setVerdict(ClusterHealth.Verdict.VERDICT_OK);
        health.addRemindersBuilder().setMessage("user bob expires").setRemedy("extend it");
        var header = ResponseHeader.getDefaultInstance();

        assertThat(new StatusScreen(header, NODES, List.of(), true, health.build()).lines(false))
                .containsSequence("  REMINDERS", "  - user bob expires", "      next: extend it")
                .doesNotContain("  ATTENTION");
        assertThat(CheckCode.of(health.build())).isEqualTo(CheckCode.OK);
        assertThat(new StatusScreen(header, NODES, List.of(), false, health.build()).json()).doesNotContain("bob");
    }

    @Test
    void theToleranceIsAlwaysShown() {
        assertThat(screen(1, true).lines(false)).contains("Tolerates 1 more node failure.");
        assertThat(screen(1, true).json()).contains("\"failuresTolerated\": 1");
        assertThat(screen(1, false).lines(false)).contains("Tolerates no node failure: quorum is already lost.");
        assertThat(screen(1, false).json()).contains("\"failuresTolerated\": 0");
    }

    @Test
    void aHealthyGroupHasNoParagraphAboutLeases() {
        var group = FakeCluster.group().toBuilder();
        group.getStatusBuilder().getSuspensionBuilder().setLimit(Durations.fromSeconds(30));
        assertThat(lines(group.build(), true)).noneMatch(line -> line.contains("lease"));

        group.getStatusBuilder().addNotCoveredByLease(group.getStatus().getResources(0).getName());
        assertThat(lines(group.build(), true)).filteredOn(line -> line.contains("lease")).singleElement().asString()
                .contains(" online ").endsWith("the lease does not cover its stop action");

        group.getStatusBuilder().getFailureBuilder().setReason("OWNER_UNATTENDED");
        assertThat(lines(group.build(), true)).anyMatch(line -> line.contains("keeps the suspension limit"));
    }

    @Test
    void withoutAQuorumOnlyLocalProblemsArePresent() {
        var health = ClusterHealth.newBuilder().setVerdict(ClusterHealth.Verdict.VERDICT_UNKNOWN);
        health.addProblemsBuilder().setCode("LEASE_SUSPENDED").setMessage("none of its groups runs");
        health.addProblemsBuilder().setCode("NO_STANDBY").setMessage("orders is online");
        var screen = new StatusScreen(ResponseHeader.getDefaultInstance(), NODES, List.of(), false, health.build());
        assertThat(List.of(String.join("\n", screen.lines(false)), screen.json())).allSatisfy(
                text -> assertThat(text).contains("none of its groups runs").doesNotContain("orders is online"));
    }

    @Test
    void withoutAQuorumNoSentenceClaimsThatAServiceRuns() {
        var group = FakeCluster.group().toBuilder();
        group.getStatusBuilder().setCopySummary("it is online on 1 of 1 nodes").addCopiesBuilder().setNode("nodes/n1");
        group.getStatusBuilder().getResourcesBuilder(0).getHealthBuilder().setOk(true).setMessage("answers 200");
        assertThat(String.join("\n", lines(group.build(), true))).contains("is online on", "answers 200");
        var screen = new StatusScreen(ResponseHeader.getDefaultInstance(), NODES, List.of(group.build()), false,
                HEALTH);
        assertThat(String.join("\n", screen.lines(true))).doesNotContain("is online on", "answers 200");
    }

    @Test
    void aVoterWithAContradictedLogIsExcluded() {
        var health = ClusterHealth.newBuilder();
        health.addProblemsBuilder().setCode("LOG_CONTRADICTED").setSubject("nodes/n2");
        assertThat(new StatusScreen(ResponseHeader.getDefaultInstance(), NODES, List.of(), true, health.build())
                .lines(false)).filteredOn(line -> line.contains("excluded")).singleElement().asString()
                .startsWith("  n2 ").endsWith("its log contradicts the cluster's");
    }

    @Test
    void oneThatIsNoStandbyIsToldOfTheGroupThatIsAskedFor() {
        var group = FakeCluster.group().toBuilder();
        group.getStatusBuilder().addObstacles(obstacle("nodes/n3"));
        assertThat(lines(group.build(), false)).noneMatch(line -> line.contains("nginx"));
        assertThat(lines(group.build(), true))
                .contains("  n3 could not start orders now: it has no program /usr/sbin/nginx");
    }

    @Test
    void aFailedRequirementIsListedWithItsGroup() {
        var group = FakeCluster.group().toBuilder();
        group.getStatusBuilder().setRequirementWarning("no node passes tcp:80").addRequirementsBuilder()
                .setDescription("tcp:80").addResultsBuilder().setNode("nodes/n1")
                .setState(RequirementStatus.State.STATE_FAILING).setMessage("Connection refused");

        assertThat(lines(group.build(), true)).contains("  tcp:80    n1    failing  -      Connection refused");
        assertThat(Json.text(group.build())).doesNotContain("nodes/n1");
    }

    @Test
    void theMaintenanceOfOneResourceIsShown() {
        var group = FakeCluster.group().toBuilder();
        group.getStatusBuilder().getResourcesBuilder(0).getMaintenanceBuilder().setReason("backup");
        assertThat(lines(group.build(), false)).anyMatch(line -> line.contains("online, resource maintenance"));
    }

    @Test
    void everyTableNamesItsGroupAlsoWithoutAQuorum() {
        var groups = Stream.of("db", "web").map(name -> {
            var group = Group.newBuilder().setName("groups/" + name);
            group.getStatusBuilder().setCopySummary("it is well").addCopiesBuilder().setNode("nodes/n1")
                    .setRole(name.equals("db") ? CopyStatus.Role.ROLE_PRIMARY : CopyStatus.Role.ROLE_UNSPECIFIED);
            return group.build();
        }).toList();
        var lines = new StatusScreen(ResponseHeader.getDefaultInstance(), NODES, groups, false, HEALTH).lines(true);
        assertThat(String.join("\n", lines)).contains("  db:\n  COPIES", "  web:\n  NODES", "  db:\n  RESOURCES",
                "  web:\n  RESOURCES");
    }
}
