package io.fci.core.state;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the cluster as a whole remembers about suspensions.
///
/// @param pending oldest first; at most two for each node
/// @param reports the latest that were accepted, so that a retry is recognised
/// @param lowered the longest limit before it was last reduced
/// @param startsFrom the cluster time before which a recovered cluster starts no group
/// @param downtimes the latest, oldest first, each at the time of its report
public record SuspensionState(List<Interruption> pending, List<ReportId> reports, Optional<LoweredLimit> lowered,
        long startsFrom, List<Downtime> downtimes) {
    public static final SuspensionState NONE = new SuspensionState(List.of(), List.of(), Optional.empty(), 0,
            List.of());
    private static final int MAX_DOWNTIMES = 16;

    private static final int MAX_REPORTS = 128;

    public record ReportId(NodeName node, Interruption.Kind kind, long id) {}

    /// @param at cluster time
    public record LoweredLimit(long millis, long at) {}

    public SuspensionState {
        pending = List.copyOf(pending);
        reports = List.copyOf(reports);
        downtimes = List.copyOf(downtimes);
    }

    public SuspensionState withPending(List<Interruption> next) {
        return new SuspensionState(next, reports, lowered, startsFrom, downtimes);
    }

    public SuspensionState withReport(ReportId report) {
        var kept = reports.stream().skip(Math.max(0, reports.size() - MAX_REPORTS + 1));
        return new SuspensionState(pending, Stream.concat(kept, Stream.of(report)).toList(), lowered, startsFrom,
                downtimes);
    }

    public SuspensionState withLowered(LoweredLimit next) {
        return new SuspensionState(pending, reports, Optional.of(next), startsFrom, downtimes);
    }

    public SuspensionState withStartsFrom(long clusterTime) {
        return new SuspensionState(pending, reports, lowered, clusterTime, downtimes);
    }

    public SuspensionState withDowntime(Downtime downtime) {
        var kept = downtimes.stream().skip(Math.max(0, downtimes.size() - MAX_DOWNTIMES + 1));
        return new SuspensionState(pending, reports, lowered, startsFrom,
                Stream.concat(kept, Stream.of(downtime)).toList());
    }

    public Stream<Downtime> downtimesAfter(long clusterTime) {
        return downtimes.stream().filter(each -> each.at() > clusterTime);
    }
}
