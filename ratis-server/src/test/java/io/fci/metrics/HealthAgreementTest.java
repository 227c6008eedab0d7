package io.fci.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.api.codec.ClusterHealthWriter;
import io.fci.api.codec.GroupWriter;
import io.fci.api.codec.MembershipWriter;
import io.fci.api.codec.NodeWriter;
import io.fci.cli.output.CheckCode;
import io.fci.cli.output.MembershipSummary;
import io.fci.cli.output.StatusScreen;
import io.fci.core.Cluster;
import io.fci.core.MixedLog;
import io.fci.core.ScenarioChanges;
import io.fci.core.health.ObservedHealth;
import io.fci.core.health.ProblemCode;
import io.fci.core.placement.Majority;
import io.fci.core.state.State;
import io.fci.v1.ClusterHealth.Verdict;
import io.fci.v1.ResponseHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The command and the metrics show the server's verdict. `OverviewWriterTest` does the same for the dashboard.
@Tag("thorough")
@net.jqwik.api.Tag("thorough")
class HealthAgreementTest {
    private static final String NO_STANDBY = " is online, but no other node may run it";

    @Test
    void inEveryStateOfTheScenarios() throws IOException {
        ScenarioChanges.ofAllFiles().values().stream().flatMap(List::stream).forEach(change -> agree(change.after()));
    }

    @Property(tries = 20)
    void inEveryStateOfAGeneratedLog(@ForAll int seed) {
        var state = State.EMPTY;
        for (var entry : MixedLog.of(seed).entries()) {
            state = Cluster.apply(state, entry).state();
            agree(state);
        }
    }

    @Test
    void whileAVoterIsFencedAndAnotherIsDown() {
        var state = ScenarioChanges.of(List.of("nodes a b c", "up a b c", "group web owners a c resources app",
                "online-all web", "fencing b ipmi fence_ipmilan", "lost c", "fence b")).getLast().after();
        assertThat(agree(state)).as("missing standbys that only the released rules list").isPositive();
    }

    /// @return how many problems of the released rules a quorum at risk stands for
    private static long agree(State state) {
        var health = ObservedHealth.of(state);
        var header = ResponseHeader.newBuilder().setFailuresTolerated(Majority.failuresTolerated(state)).build();
        var members = new MembershipSummary(
                state.nodes().values().stream().map(node -> NodeWriter.write(state, node, Optional.empty())).toList(),
                MembershipWriter.write(state));
        var groups = state.groups().withoutChildren().map(group -> GroupWriter.overview(state, group)).toList();
        var screen = new StatusScreen(header, members, groups, true, ClusterHealthWriter.write(health));
        var metrics = new MetricWriter();
        ClusterMetrics.write(metrics, health);

        assertThat(screen.lines(false).getFirst()).startsWith(health.verdict() + " ");
        assertThat(new String(metrics.toBytes(), StandardCharsets.UTF_8))
                .contains("fci_health{verdict=\"" + MetricWriter.labelValue(health.verdict()) + "\"} 1");
        assertThat(health.problems()).allMatch(problem -> !problem.remedy().isEmpty());
        // The rules of the released command, which read the same state through the API.
        var released = new StatusScreen(header, members, groups, true).health();
        // They are older than groups on every node, which need no standby.
        var falseAlarms = state.groups().withoutChildren().filter(group -> group.spec().everyNode())
                .map(group -> group.name() + NO_STANDBY).toList();
        var problems = released.getProblemsList().stream()
                .filter(problem -> !falseAlarms.contains(problem.getMessage())).toList();
        if (released.getVerdict() == Verdict.VERDICT_DEGRADED && !problems.isEmpty()) {
            assertThat(CheckCode.of(screen.health())).as("%s", released).isIn(CheckCode.WARNING, CheckCode.CRITICAL);
            // A quorum at risk stands for the missing standbys. The released rules fold them too, but not during
            // fencing.
            boolean atRisk = health.problems().stream()
                    .anyMatch(problem -> problem.code() == ProblemCode.QUORUM_AT_RISK);
            long expected = problems.stream().filter(problem -> !(atRisk && problem.getMessage().contains(NO_STANDBY)))
                    .count();
            assertThat(health.problems()).as("%s", released).hasSizeGreaterThanOrEqualTo((int) expected);
            return problems.size() - expected;
        }
        return 0;
    }
}
