package io.fci.core.status;

import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.PostgresSettings;
import io.fci.core.state.Replicated;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;

/// What a copy has done with its group's [PostgresSettings]. The names are part of the API.
public enum CopySettings {
    APPLIED, PENDING, REJECTED;

    /// What a copy reports once it has seen the present settings.
    public static long generation(Group group) {
        return group.spec().replicated().orElseThrow().settings().equals(PostgresSettings.NONE)
                ? 0
                : group.versions().generation();
    }

    /// Empty unless the node runs a PostgreSQL server of the group.
    public static Optional<CopySettings> of(State state, Group group, NodeName node) {
        return facts(state, group, node).map(facts -> {
            if (facts.settings().generation() != generation(group)) {
                return PENDING;
            }
            return facts.has(CopyFacts.Fault.SETTINGS_REJECTED) || facts.has(CopyFacts.Fault.SETTINGS_OVERRIDDEN)
                    ? REJECTED
                    : APPLIED;
        });
    }

    public static List<String> pendingRestart(State state, Group group, NodeName node) {
        return facts(state, group, node).map(facts -> facts.settings().pendingRestart()).orElse(List.of());
    }

    /// Whether the primary may load them: a standby has, or none could try them.
    public static boolean areTried(State state, Group group) {
        var standbys = group.replication().copies().keySet().stream()
                .filter(node -> CopyStates.servesReads(state, group, node))
                .flatMap(node -> facts(state, group, node).stream()).toList();
        return standbys.isEmpty()
                || standbys.stream().anyMatch(facts -> facts.settings().generation() == generation(group)
                        && !facts.has(CopyFacts.Fault.SETTINGS_REJECTED));
    }

    private static Optional<CopyFacts> facts(State state, Group group, NodeName node) {
        return group.spec().replicated().filter(each -> each.engine() instanceof Replicated.Postgresql)
                .flatMap(_ -> CopyFaults.current(state, group, node))
                .filter(report -> report.phase() == CopyReport.Phase.STANDBY
                        || report.phase() == CopyReport.Phase.PRIMARY)
                .map(report -> report.details().facts());
    }
}
