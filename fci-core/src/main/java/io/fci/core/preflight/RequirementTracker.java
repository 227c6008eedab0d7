package io.fci.core.preflight;

import io.fci.core.command.Command;
import io.fci.core.placement.RequirementResults;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Life;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.RequirementResult.Failure;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The requirements that one node must check, and the results that the log does not have yet. Groups with an equal
/// requirement share one check. For one thread.
public final class RequirementTracker {
    private static final int MAX_REPORTS = 100;

    private final NodeName self;
    private final SortedMap<NodeRequirement, SharedCheck> checks = new TreeMap<>();
    /// Groups whose stored results may differ from this node's.
    private final SortedSet<GroupName> unreported = new TreeSet<>();
    private State seen = State.EMPTY;

    private record SharedCheck(RequirementDamper damper, SortedSet<GroupName> groups) {}

    /// The caller cancels `removed` first, and then begins to check `added`. A new incarnation lists a check in both.
    public record Changes(List<NodeRequirement> removed, List<NodeRequirement> added) {}

    public RequirementTracker(NodeName self) {
        this.self = self;
    }

    /// Takes time in proportion to the groups that have changed since the last call.
    public Changes follow(State state) {
        var removed = new ArrayList<NodeRequirement>();
        var added = new ArrayList<NodeRequirement>();
        if (!incarnation(state).equals(incarnation(seen))) {
            removed.addAll(checks.keySet());
            checks.clear();
            unreported.clear();
            seen = State.EMPTY;
        }
        if (incarnation(state).isPresent()) {
            var changed = state.groups().changedSince(seen.groups());
            // Additions come first, so that a check that passes from one group to another keeps running.
            changed.forEach(name -> subscribe(state, name, added));
            changed.forEach(name -> unsubscribe(state, name, removed));
            seen = state;
        }
        return new Changes(removed, added);
    }

    /// Records one finished check. Ignores a requirement that was removed meanwhile.
    ///
    /// @param failure empty if the check succeeded
    public void record(NodeRequirement requirement, Optional<Failure> failure, long nowMillis) {
        var check = checks.get(requirement);
        if (check != null && check.damper().record(failure, nowMillis)) {
            unreported.addAll(check.groups());
        }
    }

    /// The next batch to propose. A report is repeated until a followed state contains it.
    public List<Command.ReportRequirements> reports() {
        var reports = new ArrayList<Command.ReportRequirements>();
        var names = unreported.iterator();
        while (names.hasNext() && reports.size() < MAX_REPORTS) {
            seen.group(names.next()).flatMap(this::report).ifPresentOrElse(reports::add, names::remove);
        }
        return reports;
    }

    private Optional<Command.ReportRequirements> report(Group group) {
        var results = new TreeMap<Integer, Optional<Failure>>();
        for (var requirement : requirements(seen, group.name())) {
            var damper = checks.get(requirement).damper();
            if (damper.isKnown() && RequirementResults.of(seen, group, self, requirement)
                    .filter(stored -> stored.passing() == damper.failure().isEmpty()).isEmpty()) {
                results.put(group.spec().indexOfCheck(requirement), damper.failure());
            }
        }
        return seen.node(self).filter(_ -> !results.isEmpty())
                .map(node -> Command.ReportRequirements.of(node, group, results));
    }

    private void subscribe(State state, GroupName name, List<NodeRequirement> added) {
        for (var requirement : requirements(state, name)) {
            checks.computeIfAbsent(requirement, _ -> {
                added.add(requirement);
                var stored = RequirementResults.of(state, state.group(name).orElseThrow(), self, requirement);
                return new SharedCheck(new RequirementDamper(requirement, stored.flatMap(RequirementResult::failure)),
                        new TreeSet<>());
            }).groups().add(name);
            unreported.add(name);
        }
    }

    private void unsubscribe(State state, GroupName name, List<NodeRequirement> removed) {
        var kept = requirements(state, name);
        for (var requirement : requirements(seen, name)) {
            if (!kept.contains(requirement)) {
                var groups = checks.get(requirement).groups();
                groups.remove(name);
                if (groups.isEmpty()) {
                    checks.remove(requirement);
                    removed.add(requirement);
                }
            }
        }
    }

    private List<NodeRequirement> requirements(State state, GroupName name) {
        return state.group(name).map(Group::spec).filter(spec -> spec.mayRunOn(self)).map(GroupSpec::nodeRequirements)
                .orElse(List.of());
    }

    private Optional<Life> incarnation(State state) {
        return state.node(self).filter(node -> node.isUp() && !node.witness()).map(Node::life);
    }
}
