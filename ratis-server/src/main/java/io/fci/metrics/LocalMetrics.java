package io.fci.metrics;

import static io.fci.metrics.MetricWriter.flag;
import static io.fci.metrics.MetricWriter.labelValue;

import io.fci.api.call.CallStatistics;
import io.fci.api.call.CallStatistics.MethodStatistics;
import io.fci.config.BuildInfo;
import io.fci.consensus.Journal.Leadership;
import io.fci.core.state.Operation.Cause;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.transport.tls.FirstExpiry;
import io.fci.validate.GuardStatistics;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// What this node measures itself, which is current even without a quorum.
final class LocalMetrics {
    private LocalMetrics() {}

    static void write(MetricWriter out, MetricSources sources, Leadership leadership, boolean quorum) {
        var config = sources.config();
        out.info("fci_build_info",
                "Version of the daemon. Labels: version, commit.",
                Labels.of("version", BuildInfo.version().orElse("unknown"), "commit", BuildInfo.commit()));
        out.info("fci_member_info",
                "The node that answers, and its cluster. Labels: node, cluster_name, cluster_id.",
                Labels.of("node", config.node().value(),
                        "cluster_name", config.clusterName(), "cluster_id", config.clusterId().toString()));
        out.gauge("fci_quorum",
                "0 if the node has had no contact with a quorum for a little over one lease plus 2 s. A"
                        + " voter also reports 0 during an election.",
                flag(quorum));
        out.gauge("fci_raft_leader", "1 if this node is the leader.", flag(leadership.mine()));
        out.gauge("fci_raft_term", "Raft term; grows with every election.", leadership.term());
        out.histograms("fci_raft_commit_duration_seconds",
                "Histogram of the time from appending a log entry to applying it, measured on the leader.",
                Map.of(Labels.EMPTY, sources.commits()));
        out.histograms("fci_raft_fsync_duration_seconds",
                "Histogram of the time to write and sync the Raft log, on voters.",
                Map.of(Labels.EMPTY, sources.fsyncs()));
        sources.credentials().ifPresent(tls -> out.gauge("fci_certificate_expiry_timestamp_seconds",
                "Unix time at which this node's certificate or its CA expires, whichever is first; only"
                        + " with TLS.",
                FirstExpiry.of(tls).millis() / 1e3));
        var audit = sources.audit().get();
        out.gauge("fci_audit_delay_seconds", "Time for which audit records have waited for this node's disk.",
                audit.delay().toMillis() / 1e3);
        out.counter("fci_audit_dropped_records_total",
                "Audit records that this node dropped, because of its disk or a rate limit.", audit.dropped());
        writeLease(out, sources.guard());
        writeCalls(out, sources.calls());
    }

    /// @param asZero reports every counter as 0
    static void writeCounters(MetricWriter out, FailoverCounters counters, boolean asZero) {
        int factor = asZero ? 0 : 1;
        out.counters("fci_failovers_total",
                "Failovers of groups to this node, after node_lost or resource_failed. Moves, drains and"
                        + " failbacks do not count. Labels: cause.",
                List.of(Cause.NODE_LOST, Cause.RESOURCE_FAILED), LocalMetrics::labels,
                cause -> factor * counters.failovers(cause));
        out.counters("fci_outage_seconds_total",
                "Length of the outages that ended on this node, by their first cause: node_lost,"
                        + " resource_failed, requested, node_drained, failback, requirement_failed, config_changed"
                        + " or initial_placement. Labels: cause.",
                List.of(Cause.values()), LocalMetrics::labels, cause -> factor * counters.outageMillis(cause) / 1e3);
        out.counter("fci_resource_failures_total", "Failures of resources on this node.",
                (double) (factor * counters.resourceFailures()));
        out.counters("fci_fencing_attempts_total",
                "Attempts of this node to fence another, which succeeded or failed. Labels: result.",
                List.of(true, false),
                succeeded -> Labels.of("result", succeeded ? "succeeded" : "failed"),
                succeeded -> factor * (succeeded ? counters.fencingSuccesses() : counters.fencingFailures()));
    }

    private static void writeLease(MetricWriter out, GuardStatistics guard) {
        var report = guard.recentHealth();
        out.gauge("fci_lease_held",
                "1 if the guard reports a lease that is not suspended. If it has been silent for 3 s,"
                        + " this is 0, and its margin and counters are absent.",
                flag(report.filter(health -> health.incarnation() != 0).isPresent()
                        && guard.suspensions().current().isEmpty()));
        guard.profile().ifPresent(profile -> out.gauge("fci_lease_duration_seconds", "Length of this node's lease.",
                profile.leaseNanos() / 1e9));
        report.ifPresent(health -> {
            out.gauge("fci_lease_min_margin_seconds",
                    "Least time that was left of the lease at a renewal, since the guard started.",
                    health.leastMarginMillis() / 1e3);
            out.counter("fci_lease_near_misses_total", "Renewals with less than a quarter of the lease left.",
                    health.nearMisses());
            out.counter("fci_guard_stalls_total", "Times that the guard did not run for half a lease.",
                    health.longGaps());
            out.counters("fci_lease_missed_renewals_total",
                    "Renewals that the voter did not acknowledge in time. Labels: peer.",
                    health.peers(), peer -> Labels.of("peer", peer.name()), LeaseHealth.Peer::missed);
        });
    }

    private static void writeCalls(MetricWriter out, CallStatistics calls) {
        record CallCount(Labels labels, long count) {}
        Map<Labels, MethodStatistics> methods = calls.methods().entrySet().stream()
                .collect(Collectors.toMap(each -> Labels.of("method", each.getKey()), Map.Entry::getValue));
        var counts = methods.entrySet().stream().flatMap(method -> method.getValue().finished().entrySet().stream()
                .map(code -> new CallCount(method.getKey().add("code", code.getKey()), code.getValue()))).toList();
        out.counters("fci_rpc_calls_total",
                "Finished calls of the public API, including the dashboard's. A method appears with its"
                        + " first call. Labels: method, code.",
                counts, CallCount::labels,
                CallCount::count);
        out.gauges("fci_rpc_active_calls",
                "API calls and streams in progress. Labels: method.",
                methods.entrySet(), Map.Entry::getKey,
                method -> method.getValue().active());
        out.histograms("fci_rpc_duration_seconds",
                "Histogram of the duration of API calls, without streams. Labels: method.",
                methods.entrySet().stream().filter(method -> method.getValue().isUnary())
                        .collect(Collectors.toMap(Map.Entry::getKey, method -> method.getValue().latency())));
    }

    private static Labels labels(Cause cause) {
        return Labels.of("cause", labelValue(cause));
    }
}
