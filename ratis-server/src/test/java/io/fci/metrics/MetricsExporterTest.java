package io.fci.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.api.TestNode;
import io.fci.api.call.CallStatistics;
import io.fci.audit.AuditLog;
import io.fci.consensus.FakeJournal;
import io.fci.core.ScenarioChanges;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.health.ObservedHealth;
import io.fci.core.state.Event;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.ResourceName;
import io.fci.core.state.State;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import io.fci.time.LatencyHistogram;
import io.fci.time.ManualClock;
import io.fci.validate.GuardStatistics;
import io.prometheus.metrics.model.snapshots.Labels;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class MetricsExporterTest {
    private static final NodeName SELF = new NodeName("n1");
    private static final GroupName SQL = new GroupName("sql");

    private final FakeJournal journal = new FakeJournal(SELF, ScenarioChanges.of(List.of("nodes n1 n2 n3",
            "up n1 n2 n3", "group sql preferred n2 n1 resources app", "online-all sql",
            "group spare resources app offline")).getLast().after());
    private final LatencyHistogram commits = new LatencyHistogram();
    private final ManualClock clock = new ManualClock();
    private final GuardStatistics guard = new GuardStatistics(clock);
    private final MetricsExporter exporter = exporterOf(journal);

    @Test
    void describesAHealthyClusterAndProposesNothing() {
        exporter.caughtUp();

        assertThat(scrape()).contains("fci_quorum 1.0", "fci_state_stale 0.0", "fci_voter_failures_tolerated 1.0",
                "fci_node_up{node=\"n3\"} 1.0", "fci_group_state{group=\"sql\",owner=\"n2\",state=\"online\"} 1.0",
                "fci_group_up{group=\"sql\"} 1.0", "fci_group_standby_nodes{group=\"sql\"} 2.0",
                "fci_groups{state=\"offline\"} 1.0").noneMatch(line -> line.startsWith("fci_group_up{group=\"spare\""));
        assertThat(journal.proposed()).isEmpty();
    }

    @Test
    void aGroupWhoseProcessHasExitedDuringMaintenanceIsNotUp() {
        var exited = ScenarioChanges.of(List.of("nodes n1 n2 n3", "up n1 n2 n3", "group sql preferred n2 resources app",
                "online-all sql", "maintain sql", "notes n2 \"app of sql ended in maintenance: exit 0\""));
        assertThat(lines(exporterOf(new FakeJournal(SELF, exited.getLast().after())).scrape()))
                .contains("fci_group_up{group=\"sql\"} 0.0");
    }

    @Test
    void theStateIsStaleDuringReplayAndWithoutAQuorum() {
        assertThat(scrape()).contains("fci_state_stale 1.0");
        exporter.caughtUp();
        journal.heard(1_000);
        assertThat(scrape()).as("an election").contains("fci_quorum 1.0", "fci_state_stale 0.0");
        journal.heard(5_000);

        assertThat(scrape()).contains("fci_quorum 0.0", "fci_state_stale 1.0", "fci_voter_failures_tolerated 0.0",
                "fci_group_up{group=\"sql\"} 1.0");
    }

    @Test
    void theStateIsStaleWhileTheNodeCatchesUp() {
        exporter.caughtUp();
        journal.progress(10, 500);
        assertThat(scrape()).as("far behind").contains("fci_quorum 1.0", "fci_state_stale 1.0");
        journal.progress(500, 502);
        assertThat(scrape()).as("busy").contains("fci_state_stale 0.0");
        journal.progress(501, 502);
        assertThat(scrape()).as("stuck").contains("fci_state_stale 1.0");
        journal.progress(-1, -1);
        assertThat(scrape()).as("demoted").contains("fci_state_stale 0.0");
    }

    @Test
    void aNodeWithoutAStateAnswers() {
        var empty = new FakeJournal(SELF);
        empty.heard(-1);

        assertThat(lines(exporterOf(empty).scrape())).contains("fci_quorum 0.0", "fci_voters 0.0");
    }

    @Test
    void aFailoverBeforeTheFirstScrapeAppearsAsAnIncrease() {
        exporter.caughtUp();
        loseOwner();

        assertThat(scrape()).contains("fci_failovers_total{cause=\"node_lost\"} 0.0",
                "fci_group_failovers_total{group=\"sql\"} 0.0", "fci_node_up{node=\"n2\"} 0.0",
                "fci_group_up{group=\"sql\"} 0.0", "fci_group_standby_nodes{group=\"sql\"} 0.0");
        assertThat(scrape()).contains("fci_failovers_total{cause=\"node_lost\"} 1.0",
                "fci_group_failovers_total{group=\"sql\"} 1.0");
    }

    @Test
    void replayedEntriesAreNotCounted() {
        loseOwner();
        exporter.caughtUp();
        scrape();

        assertThat(scrape()).contains("fci_failovers_total{cause=\"node_lost\"} 0.0",
                "fci_group_failovers_total{group=\"sql\"} 0.0");
    }

    @Test
    void countsAnOutageWhoseOperationTheStateDropsAtOnce() {
        createGroups(State.MAX_OPERATIONS + 20);
        exporter.caughtUp();
        assertThat(scrape()).contains("fci_node_groups{node=\"n1\"} 0.0", "fci_group_up{group=\"sql\"} 1.0");
        loseOwner();
        var failover = journal.state().operation(journal.state().groups().get(SQL).operation().orElseThrow())
                .orElseThrow();
        journal.advance(1_500);
        var owner = journal.state().groups().get(SQL).owner().orElseThrow();
        assertThat(scrape()).contains("fci_group_up{group=\"sql\"} 0.0");
        decide(new Command.ReportResource(SELF, owner.incarnation(), SQL, owner.epoch(), new ResourceName("app"), 1,
                new Command.Report.Online(), 20));

        assertThat(journal.state().operation(failover.id())).isEmpty();
        assertThat(scrape()).contains("fci_group_up{group=\"sql\"} 1.0",
                "fci_outage_seconds_total{cause=\"node_lost\"} "
                        + (journal.state().clusterTime() - failover.outage().from().orElseThrow()) / 1e3);
    }

    @Test
    void aFailingNotificationTargetIsReportedWithoutItsDestination() {
        decide(new Command.SetNotificationTarget(new NotificationTarget.Spec("pager",
                new NotificationTarget.Webhook("http://127.0.0.1/hunter2"), Event.Severity.INFO)));
        assertThat(scrape()).contains("fci_notification_failing{target=\"pager\"} 0.0",
                "fci_notification_pending_events{target=\"pager\"} 1.0");
        decide(new Command.RecordDelivery("pager", journal.state().notifications().get("pager").revision(),
                journal.state().events().lastKey(), Optional.of("status 500"), true));

        assertThat(scrape()).contains("fci_notification_failing{target=\"pager\"} 1.0",
                "fci_notification_dropped_events_total{target=\"pager\"} 1.0")
                .noneMatch(line -> line.contains("hunter2"));
    }

    @Test
    void countsFailingNodesOnlyForGroupsWithRequirements() {
        var web = new GroupName("web");
        decide(new Command.CreateGroup(web, journal.state().groups().get(SQL).spec()
                .withRequires(
                        List.of(new NodeRequirement(new NodeRequirement.Link("eth1"), 1_000, 1_000, 1, 1, false))),
                new TreeMap<>(), Group.Desired.ONLINE));
        reportRequirement(web, "n1", false);
        reportRequirement(web, "n3", false);
        reportRequirement(web, "n2", true);
        assertThat(scrape()).filteredOn(line -> line.startsWith("fci_group_requirement")).containsExactly(
                "fci_group_requirement_failing_nodes{group=\"web\"} 2.0",
                "fci_group_requirement_owner_failing{group=\"web\"} 0.0");

        reportRequirement(web, "n2", false);

        assertThat(scrape()).contains("fci_group_requirement_owner_failing{group=\"web\"} 1.0");
    }

    private void reportRequirement(GroupName group, String node, boolean passes) {
        var failure = Optional.of(RequirementResult.Failure.of("no carrier", "")).filter(_ -> !passes);
        decide(Command.ReportRequirements.of(journal.state().node(new NodeName(node)).orElseThrow(),
                journal.state().groups().get(group), new TreeMap<>(Map.of(0, failure))));
    }

    @Test
    void aSilentGuardHoldsNoLease() {
        reportLease();
        assertThat(scrape()).contains("fci_lease_held 1.0", "fci_lease_min_margin_seconds 0.12",
                "fci_lease_duration_seconds 0.3", "fci_lease_missed_renewals_total{peer=\"n2\"} 7.0");
        clock.advance(10_000);

        assertThat(scrape()).contains("fci_lease_held 0.0").noneMatch(line -> line.contains("_margin_"));
    }

    @Test
    void suspensionsAreCountedOnceWhetherTheyResumeOrEnd() {
        reportLease();
        assertThat(scrape()).contains("fci_lease_suspensions_total{reason=\"no_quorum\"} 0.0");

        guard.received(new ToDaemon.Suspended(1, LeaseLossReason.NO_QUORUM, "", 0));
        guard.received(new ToDaemon.Suspended(1, LeaseLossReason.NO_QUORUM, "", 100));
        assertThat(scrape()).contains("fci_lease_suspended 1.0", "fci_lease_held 0.0",
                "fci_lease_suspensions_total{reason=\"no_quorum\"} 1.0");

        guard.received(new ToDaemon.GroupStopped(new Claim(1, "sql", 5), GroupStopReason.LIMIT_EXCEEDED));
        guard.received(new ToDaemon.Resumed(1, LeaseLossReason.NO_QUORUM, "", 1_500, 1));
        assertThat(scrape()).contains("fci_lease_suspended 0.0", "fci_lease_held 1.0",
                "fci_lease_suspended_seconds_total 1.5",
                "fci_guard_stopped_groups_total{reason=\"limit_exceeded\"} 1.0");

        guard.received(new ToDaemon.Suspended(1, LeaseLossReason.MACHINE_PAUSED, "", 500));
        clock.advance(2_000);
        guard.received(new ToDaemon.LeaseLost(1, LeaseLossReason.DECLARED_LOST, ""));
        assertThat(scrape()).contains("fci_lease_suspended 0.0", "fci_lease_suspended_seconds_total 4.0",
                "fci_lease_suspensions_total{reason=\"machine_paused\"} 1.0",
                "fci_lease_losses_total{reason=\"declared_lost\"} 1.0");
    }

    @Test
    void histogramBucketsAreCumulativeAndIncludeTheirBound() {
        Stream.of(1_000_000L, 1_000_001L, 60_000_000_000L).forEach(commits::record);

        assertThat(scrape()).contains("fci_raft_commit_duration_seconds_bucket{le=\"0.001\"} 1",
                "fci_raft_commit_duration_seconds_bucket{le=\"0.0025\"} 2",
                "fci_raft_commit_duration_seconds_bucket{le=\"+Inf\"} 3", "fci_raft_commit_duration_seconds_count 3",
                "fci_raft_commit_duration_seconds_sum 60.002001");
    }

    @Test
    void textCannotLeaveALabel() {
        var out = new MetricWriter();
        out.info("fci_test_info", "Help.", Labels.of("name", "a\"} 1\nfci_quorum{x=\"\\"));

        assertThat(lines(out.toBytes())).hasSize(3)
                .endsWith("fci_test_info{name=\"a\\\"} 1\\nfci_quorum{x=\\\"\\\\\"} 1");
    }

    @Test
    void theLargestClusterFitsIntoEightMegabytes() {
        createGroups(State.MAX_GROUPS);

        assertThat(exporter.scrape().length).isBetween(1 << 20, 8_000_000);
    }

    @Test
    void theManualAndTheRulesNameExactlyTheMetricsThatExist() throws IOException {
        var name = Pattern.compile("\\b(?:fci|jvm|process)_[a-z_]+");
        var defined = new TreeSet<String>();
        try (var sources = Files.list(Path.of("src/main/java/io/fci/metrics"))) {
            for (var source : sources.toList()) {
                name.matcher(Files.readString(source)).results().forEach(match -> defined.add(match.group()));
            }
        }
        var documented = name.matcher(Files.readString(Path.of("../docs/metrics.md"))).results()
                .map(match -> match.group().replaceFirst("_bucket$", "")).distinct();
        var used = name.matcher(Files.readString(Path.of("../packaging/prometheus/fci.rules.yml"))).results()
                .map(match -> match.group().replaceFirst("_(bucket|sum|count)$", "")).distinct();

        assertThat(documented).containsExactlyInAnyOrderElementsOf(defined);
        assertThat(used).isNotEmpty().isSubsetOf(defined);
    }

    private MetricsExporter exporterOf(FakeJournal source) {
        return new MetricsExporter(new MetricSources(TestNode.config("127.0.0.1", 0, Optional.empty()), source, commits,
                new LatencyHistogram(), guard, new CallStatistics(), Optional.empty(), ObservedHealth::of,
                _ -> Map.of(), () -> new AuditLog.Backlog(Duration.ZERO, 0)));
    }

    private void createGroups(int total) {
        var spec = journal.state().groups().get(SQL).spec();
        for (int i = journal.state().groups().size(); i < total; i++) {
            decide(new Command.CreateGroup(new GroupName("z%062d".formatted(i)), spec, new TreeMap<>(),
                    Group.Desired.ONLINE));
        }
    }

    private void reportLease() {
        guard.connected(Profile.LAN);
        guard.health(new LeaseHealth(2, 0, 120, 0, 0, 0, 0, List.of(new LeaseHealth.Peer("n2", 0, 7, 0, 0, 0, 0, 0))));
    }

    private void loseOwner() {
        var owner = journal.state().groups().get(SQL).owner().orElseThrow();
        decide(new Command.NodeLost(owner.node(), owner.incarnation(), new Evidence.Dead("it was killed", 0)));
    }

    private void decide(Command command) {
        assertThat(journal.decide(Proposal.of(command))).isInstanceOf(Outcome.Accepted.class);
    }

    private List<String> scrape() {
        return lines(exporter.scrape());
    }

    private static List<String> lines(byte[] response) {
        return new String(response, StandardCharsets.UTF_8).lines().toList();
    }
}
