package io.fci.metrics;

import static io.fci.metrics.MetricWriter.flag;
import static io.fci.metrics.MetricWriter.labelValue;

import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.validate.SuspensionStatistics;
import io.fci.validate.SuspensionStatistics.Totals;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;

/// This node's suspensions, and what its guard has killed.
final class SuspensionMetrics {
    private static final List<LeaseLossReason> SUSPENSION_REASONS = List.of(LeaseLossReason.NO_QUORUM,
            LeaseLossReason.MACHINE_PAUSED, LeaseLossReason.CLOCK_STOPPED);

    private SuspensionMetrics() {}

    /// @param asZero reports every counter as 0
    static void write(MetricWriter out, SuspensionStatistics statistics, boolean asZero) {
        var totals = asZero ? Totals.ZERO : statistics.totals();
        var reasons = EnumSet.copyOf(SUSPENSION_REASONS);
        reasons.addAll(totals.suspensions().keySet());
        out.gauge("fci_lease_suspended",
                "1 while this node's lease is suspended. Most suspensions end between two scrapes, so"
                        + " alert on the counters.",
                flag(statistics.current().isPresent()));
        byReason(out, "fci_lease_suspensions_total",
                "Suspensions of this node's lease: no_quorum, machine_paused or clock_stopped. Labels:"
                        + " reason.",
                reasons,
                totals.suspensions());
        out.counter("fci_lease_suspended_seconds_total",
                "Length of the suspensions that are over, whether the lease returned or not.",
                totals.suspendedMillis() / 1e3);
        byReason(out, "fci_lease_losses_total",
                "Final losses of this node's lease, which kill all its groups, such as declared_lost."
                        + " Labels: reason.",
                List.of(LeaseLossReason.values()), totals.losses());
        byReason(out, "fci_guard_stopped_groups_total",
                "Single groups that the guard stopped although the lease could return, such as not_suspendable,"
                        + " limit_exceeded or handed_over. Labels: reason.",
                List.of(GroupStopReason.values()), totals.stoppedGroups());
    }

    private static <R extends Enum<R>> void byReason(MetricWriter out, String name, String help, Collection<R> reasons,
            Map<R, Long> counts) {
        out.counters(name, help, reasons, reason -> Labels.of("reason", labelValue(reason)),
                reason -> counts.getOrDefault(reason, 0L));
    }
}
