package io.fci.cli.apply;

import io.fci.cli.apply.PlannedChange.Action;
import io.fci.cli.apply.PlannedChange.Effect;
import io.fci.cli.output.ExitCode;
import io.fci.v1.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Checks the groups against each other as they will be, and orders the changes so that the server accepts each.
final class ChangeOrder {
    private final Map<String, PlannedChange> groups;
    private final List<ApplyPlan.Problem> problems;
    /// These three map a group to the groups that go before it.
    private final Map<String, Set<String>> takesFrom = new HashMap<>();
    private final Map<String, Set<String>> mustFollow = new HashMap<>();
    private final Map<String, Set<String>> shouldFollow = new HashMap<>();

    /// @param groups every group of the cluster and of the files
    /// @param problems receives the conflicts
    ChangeOrder(Map<String, PlannedChange> groups, List<ApplyPlan.Problem> problems) {
        this.groups = groups;
        this.problems = problems;
    }

    List<ApplyPlan.Step> steps() {
        claims();
        groups.values().forEach(this::requirements);
        var required = new HashMap<String, Set<String>>();
        groups.forEach((name, change) -> GroupRelations.required(change.after()).stream().filter(groups::containsKey)
                .forEach(other -> edges(required, name).add(other)));
        sorted(required, Map.of(), cycle -> problem(cycle.getFirst(), ExitCode.USAGE,
                "required groups form a cycle: " + String.join(" -> ", cycle)));
        var order = sorted(mustFollow, shouldFollow, cycle -> problem(cycle.getFirst(), ExitCode.CONFLICT,
                "each of these groups must change before the other: " + String.join(" -> ", cycle)
                        + "; release the address or name in one run, and assign it in a second"));
        return !problems.isEmpty()
                ? List.of()
                : order.stream().filter(name -> groups.get(name).isChange())
                        .map(name -> new ApplyPlan.Step(groups.get(name), edges(takesFrom, name),
                                edges(shouldFollow, name)))
                        .toList();
    }

    private void claims() {
        var holders = new HashMap<String, PlannedChange>();
        groups.values().forEach(change -> GroupRelations.claims(change.before())
                .forEach(claim -> holders.put(claim, change)));
        var claimants = new HashMap<String, String>();
        groups.forEach((name, change) -> {
            for (var resource : change.after().getSpec().getResourcesList()) {
                for (var claim : GroupRelations.claims(resource)) {
                    var rival = claimants.put(claim, name);
                    var holder = holders.getOrDefault(claim, change);
                    if (rival != null) {
                        problem(name, ExitCode.CONFLICT, claim + " is also in group '" + rival + "'");
                    } else if (!GroupRelations.claims(holder.after()).contains(claim)) {
                        handOver(claim, holder, name, resource);
                    }
                }
            }
        });
    }

    private void handOver(String claim, PlannedChange from, String to, Resource resource) {
        edges(takesFrom, to).add(from.name());
        edges(mustFollow, to).add(from.name());
        // Below feature level 3, only the probe of the network confirms that a running group has dropped an address.
        if (resource.hasIpAddress() && !resource.getIpAddress().getConflictCheck()
                && ChangeRehearsal.mayRun(from.before()) && !from.stops()) {
            problem(to, ExitCode.CONFLICT, "without conflict_check it cannot take " + claim + " from running group '"
                    + from.name() + "'; release the address in one run, and assign it in a second");
        }
    }

    private void requirements(PlannedChange change) {
        var name = change.name();
        var added = GroupRelations.newlyRequired(change.before(), change.after());
        for (var required : GroupRelations.required(change.after())) {
            var other = groups.get(required);
            if (other == null) {
                if (added.contains(required)) {
                    problem(name, ExitCode.NOT_FOUND,
                            "it requires group '" + required + "', which is neither in the files nor in the cluster");
                }
            } else if (other.action() == Action.DELETE) {
                problem(name, ExitCode.PRECONDITION, "it requires group '" + required + "', which would be pruned");
            } else if (added.contains(required) || !precedes(change, other)) {
                edges(shouldFollow, name).add(required);
            }
        }
        GroupRelations.required(change.before()).stream().filter(groups::containsKey).forEach(required -> {
            if (groups.get(required).action() == Action.DELETE) {
                edges(mustFollow, required).add(name);
            }
            if (precedes(change, groups.get(required))) {
                edges(shouldFollow, required).add(name);
            }
        });
    }

    /// A waiting dependant would start as soon as its required group does, which would make its change disruptive.
    private static boolean precedes(PlannedChange dependant, PlannedChange required) {
        return required.stops() || (dependant.isChange() && dependant.effect() != Effect.START
                && !ChangeRehearsal.mayRun(dependant.before()));
    }

    /// A topological order that drops preferences where it must. Otherwise harmless changes come first and deletions
    /// last, so that a failure ends the run with the least damage.
    private Set<String> sorted(Map<String, Set<String>> must, Map<String, Set<String>> should,
            Consumer<List<String>> onCycle) {
        var remaining = groups.values().stream()
                .sorted(Comparator.comparing((PlannedChange change) -> change.action() == Action.DELETE)
                        .thenComparing(PlannedChange::disrupts))
                .map(PlannedChange::name).collect(Collectors.toCollection(LinkedHashSet::new));
        var done = new LinkedHashSet<String>();
        Predicate<String> possible = name -> done.containsAll(edges(must, name));
        while (!remaining.isEmpty()) {
            var next = remaining.stream().filter(possible)
                    .filter(name -> done.containsAll(should.getOrDefault(name, Set.of()))).findFirst()
                    .or(() -> remaining.stream().filter(possible).findFirst());
            if (next.isEmpty()) {
                onCycle.accept(cycle(must, remaining));
                break;
            }
            remaining.remove(next.get());
            done.add(next.get());
        }
        return done;
    }

    private static List<String> cycle(Map<String, Set<String>> graph, Set<String> blocked) {
        var path = new ArrayList<String>();
        var name = blocked.iterator().next();
        while (!path.contains(name)) {
            path.add(name);
            name = edges(graph, name).stream().filter(blocked::contains).findFirst().orElseThrow();
        }
        path.add(name);
        return path.subList(path.indexOf(name), path.size());
    }

    private static Set<String> edges(Map<String, Set<String>> graph, String name) {
        return graph.computeIfAbsent(name, _ -> new TreeSet<>());
    }

    private void problem(String group, ExitCode code, String message) {
        problems.add(new ApplyPlan.Problem(group, code, message));
    }
}
