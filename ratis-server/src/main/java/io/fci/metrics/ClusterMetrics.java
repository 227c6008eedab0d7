package io.fci.metrics;

import static io.fci.metrics.MetricWriter.flag;
import static io.fci.metrics.MetricWriter.labelValue;

import io.fci.core.health.ClusterHealth;
import io.fci.core.health.Problem;
import io.fci.core.health.ProblemCode;
import io.fci.core.placement.Majority;
import io.fci.core.state.Node;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.Quota;
import io.fci.core.state.State;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The voters, members, fencing devices, quota and notification targets in the replicated state.
final class ClusterMetrics {
    private ClusterMetrics() {}

    /// @param stale the state may no longer be the cluster's
    static void write(MetricWriter out, State state, boolean stale) {
        out.gauge("fci_state_stale",
                "1 without a quorum, during start-up, and while the node lacks over 100 committed entries"
                        + " or one that was committed at the previous scrape. A voter may report 0 while it receives"
                        + " a snapshot.",
                flag(stale));
        out.gauge("fci_state_revision", "Revision of this node's view of the cluster state.", state.revision());
        out.gauge("fci_feature_level", "Feature level of the cluster.", state.featureLevel());
        out.gauge("fci_voters", "Number of voters.", state.voters().size());
        out.gauge("fci_voters_up", "Voters that are up and report.",
                (double) state.nodes().values().stream().filter(Majority::votes).count());
        // Without a quorum the log cannot record that nodes are lost, so the last state would promise too much.
        out.gauge("fci_voter_failures_tolerated", "Further voters that may fail; 0 while the state is stale.",
                stale ? 0 : Majority.failuresTolerated(state));
        writeQuota(out, state);
        writeNodes(out, state);
        writeFencing(out, List.copyOf(state.nodes().values()));
        writeNotifications(out, state);
        out.gauges("fci_user_expiry_timestamp_seconds",
                "Unix time at which the user expires; absent without an expiry, and once revoked. Labels: user.",
                state.access().active().stream().filter(user -> user.expiresMillis().isPresent()).toList(),
                user -> Labels.of("user", user.name()), user -> user.expiresMillis().getAsLong() / 1e3);
    }

    /// Every verdict and code has a series, so that an alert sees a problem end.
    static void write(MetricWriter out, ClusterHealth health) {
        out.gauges("fci_health",
                "1 for this node's verdict on the cluster: ok, degraded, no_quorum or unknown. Labels:"
                        + " verdict.",
                List.of(ClusterHealth.Verdict.values()),
                verdict -> Labels.of("verdict", labelValue(verdict)), verdict -> flag(verdict == health.verdict()));
        var counts = health.problems().stream().collect(Collectors.groupingBy(Problem::code, Collectors.counting()));
        out.gauges("fci_health_problems",
                "Problems with this code. Labels: code, severity.",
                List.of(ProblemCode.values()),
                code -> Labels.of("code", code.name(), "severity", labelValue(code.severity())),
                code -> counts.getOrDefault(code, 0L));
    }

    private static void writeNotifications(MetricWriter out, State state) {
        var targets = state.notifications().values();
        Function<NotificationTarget, Labels> labels = target -> Labels.of("target", target.name());
        out.gauges("fci_notification_failing",
                "1 from the third failed attempt to deliver to the target until a delivery succeeds."
                        + " Labels: target.",
                targets, labels,
                target -> flag(target.progress().failure().isPresent()));
        out.gauges("fci_notification_pending_events",
                "Events that await delivery to the target. Labels: target.",
                targets, labels,
                target -> target.pending(state).size());
        out.counters("fci_notification_dropped_events_total",
                "Events that the target will never receive. Labels: target.",
                targets,
                labels, target -> target.progress().dropped());
    }

    private static void writeQuota(MetricWriter out, State state) {
        var used = state.groups().footprint();
        var ratios = Map.of("bytes", (double) used.bytes() / Quota.LIMIT.bytes(),
                "values", (double) used.values() / Quota.LIMIT.values(),
                "groups", (double) state.groups().size() / State.MAX_GROUPS);
        out.gauges("fci_quota_used_ratio",
                "Used share of the bytes, values and groups that definitions may take. Labels: limit.",
                ratios.keySet(),
                limit -> Labels.of("limit", limit), ratios::get);
    }

    private static void writeNodes(MetricWriter out, State state) {
        var nodes = state.nodes().values();
        out.gauges("fci_node_up",
                "1 if the member holds a lease, and its guard and daemon work. Labels: node.",
                nodes,
                ClusterMetrics::labels,
                node -> flag(node.isUp() && node.quiet().isEmpty() && node.unattended().isEmpty()));
        out.gauges("fci_node_voter",
                "1 if the member is a voter. Labels: node.",
                nodes, ClusterMetrics::labels,
                node -> flag(node.voter()));
        out.gauges("fci_node_paused",
                "1 if the member takes no groups after a drain, even an unfinished one. Labels: node.",
                nodes, ClusterMetrics::labels,
                node -> flag(node.pauseState().paused().isPresent()));
        out.gauges("fci_node_maintenance",
                "1 if the member is in maintenance. Labels: node.",
                nodes, ClusterMetrics::labels,
                node -> flag(node.maintenance().isPresent()));
        out.gauges("fci_node_warnings",
                "Warnings that the member reports; 0 while it is down. Labels: node.",
                nodes,
                ClusterMetrics::labels, node -> node.isUp() ? node.concerns().size() : 0);
        out.gauges("fci_node_groups",
                "Groups that the member owns. Labels: node.",
                nodes, ClusterMetrics::labels,
                node -> state.groups().countMovableOn(node.name()));
    }

    private static void writeFencing(MetricWriter out, List<Node> nodes) {
        record DeviceTest(Labels labels, boolean passed) {}
        out.gauges("fci_fencing_devices",
                "Fencing devices of the member. Labels: node.",
                nodes, ClusterMetrics::labels,
                node -> node.fencing().devices().size());
        out.gauges("fci_fencing_pending",
                "1 while the member has to be fenced. Labels: node.",
                nodes, ClusterMetrics::labels,
                node -> flag(node.fencing().job().isPresent()));
        var tests = nodes.stream().flatMap(node -> node.fencing().tests().entrySet().stream()
                .map(test -> new DeviceTest(labels(node).add("device", test.getKey()),
                        test.getValue().failure().isEmpty())))
                .toList();
        out.gauges("fci_fencing_device_ok",
                "1 if the device passed its last test; absent before the first. Labels: node, device.",
                tests,
                DeviceTest::labels, test -> flag(test.passed()));
    }

    private static Labels labels(Node node) {
        return Labels.of("node", node.name().value());
    }
}
