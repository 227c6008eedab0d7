package io.fci.core.placement;

import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyReport;
import io.fci.core.state.FormerData;
import io.fci.core.state.Group;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Keeps a new group from adopting data that is older than what a former group has left on another host.
public final class AdoptionCheck {
    private AdoptionCheck() {}

    private static boolean applies(Group group) {
        return !group.replication().isAdopted()
                && group.replication().adoption().filter(adoption -> !adoption.acceptDataLoss()).isPresent();
    }

    /// Whether the copy on `data_from` may take its data now.
    public static boolean passes(State state, Group group) {
        return !applies(group) || (sourceReport(state, group).isPresent() && finding(state, group).isEmpty());
    }

    /// The hosts whose data the source does not provably contain.
    ///
/// @param reuse every database is then reported. An unrelated one is no sign of a wrong source that has a standby
    public static List<NodeName> better(Optional<FormerData> source, SortedMap<NodeName, FormerData> others,
            boolean reuse) {
        var confirmed = source.filter(data -> reuse && others.values().stream().anyMatch(data::contains));
        return others.entrySet().stream()
                .filter(other -> other.getValue().lineage().isEmpty()
                        || confirmed.map(data -> data.lineage().equals(other.getValue().lineage())).orElse(true))
                .filter(other -> source.filter(data -> data.contains(other.getValue())).isEmpty())
                .map(Map.Entry::getKey).toList();
    }

    private static Optional<CopyReport> sourceReport(State state, Group group) {
        return CopyStates.report(state, group, CopyStates.policy(group).dataFrom())
                .filter(report -> report.phase() == CopyReport.Phase.EMPTY);
    }

    /// Why the source does not adopt its data; empty also before it has looked at it.
    static Optional<Finding> finding(State state, Group group) {
        var report = sourceReport(state, group).filter(_ -> applies(group));
        if (report.isEmpty()) {
            return Optional.empty();
        }
        var source = report.get().details().facts().former();
        var others = new TreeMap<NodeName, FormerData>();
        var starting = new ArrayList<NodeName>();
        var silent = new ArrayList<NodeName>();
        for (var child : ChildGroups.of(state, group)) {
            var node = ChildGroups.nodeOf(child);
            var last = group.replication().copy(node).report();
            if (last.filter(each -> each.phase() == CopyReport.Phase.EMPTY).isEmpty()) {
                (isStarting(state, child, last) ? starting : silent).add(node);
            } else if (!node.equals(CopyStates.policy(group).dataFrom())) {
                last.get().details().facts().former().ifPresent(data -> others.put(node, data));
            }
        }
        return finding(Finding.Rule.NO_COMPLETE_COPY, MessageCode.SOURCE_MAY_BE_STALE,
                better(source, others, group.replication().adoption().orElseThrow().reuseStandbys()))
                .or(() -> finding(Finding.Rule.NO_COMPLETE_COPY, MessageCode.SOURCE_UNCOMPARED, silent)
                        .filter(_ -> source.isPresent()))
                .or(() -> finding(Finding.Rule.COPY_STARTING, MessageCode.SOURCE_AWAITS_HOSTS, starting));
    }

    private static boolean isStarting(State state, Group child, Optional<CopyReport> report) {
        return ChildGroups.isExpected(state, child) && state.nodes().get(ChildGroups.nodeOf(child)).reports()
                && CopyStates.failure(child).isEmpty()
                && report.filter(each -> each.details().facts().deniesSessions()).isEmpty();
    }

    private static Optional<Finding> finding(Finding.Rule rule, MessageCode message, List<NodeName> nodes) {
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(rule, message.of(Verdicts.join(nodes)), ""));
    }
}
