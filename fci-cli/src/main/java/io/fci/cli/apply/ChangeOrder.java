package io.fci.cli.apply;

import io.fci.cli.apply.PlannedChange.Action;
import io.fci.cli.apply.PlannedChange.Effect;
import io.fci.cli.output.ExitCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Checks the groups against each other as they will be, and orders the changes so that the server accepts each.
final class ChangeOrder {
    private final Map<String, PlannedChange> groups;
    private final List<ApplyPlan.Problem> problems;
    private final ClaimHandovers handovers;
    /// These two map a group to the groups that go before it.
    private final Map<String, Set<String>> mustFollow = new HashMap<>();
    private final Map<String, Set<String>> shouldFollow = new HashMap<>();

    /// @param groups every group of the cluster and of the files
    /// @param problems receives the conflicts
    ChangeOrder(Map<String, PlannedChange> groups, ClaimHandovers handovers, List<ApplyPlan.Problem> problems) {
        this.groups = groups;
        this.handovers = handovers;
        this.problems = problems;
    }

    List<ApplyPlan.Step> steps() {
        groups.keySet().forEach(name -> edges(mustFollow, name).addAll(handovers.enforcedFor(name)));
        groups.values().forEach(this::requirements);
        var required = new HashMap<String, Set<String>>();
        groups.forEach((name, change) -> GroupRelations.required(change.after()).stream().filter(groups::containsKey)
                .forEach(other -> edges(required, name).add(other)));
        sorted(required, List.of(), cycle -> problem(cycle.getFirst(), ExitCode.USAGE,
                "required groups form a cycle: " + String.join(" -> ", cycle)));
        var order = sorted(mustFollow, List.of(name -> handovers.holdersFor(name).keySet(),
                name -> edges(shouldFollow, name)),
                cycle -> problem(cycle.getFirst(), ExitCode.CONFLICT,
                        "each of these groups must change before the other: " + String.join(" -> ", cycle)
                                + "; release the address or name in one run, and assign it in a second"));
        var steps = new ArrayList<ApplyPlan.Step>();
        var later = new HashSet<>(order);
        for (var name : problems.isEmpty() ? order : Set.<String>of()) {
            later.remove(name);
            if (groups.get(name).isChange()) {
                steps.add(step(name, later));
            }
        }
        return steps;
    }

    /// In a cycle, a holder's change comes later, so the holder must stop ahead of it.
    private ApplyPlan.Step step(String name, Set<String> later) {
        var takesFrom = new TreeMap<>(handovers.holdersFor(name));
        var stopsFirst = takesFrom.keySet().stream().filter(later::contains).map(groups::get)
                .filter(PlannedChange::isChange).toList();
        var change = groups.get(name);
        for (var holder : stopsFirst.stream().filter(TemporaryStop::isNeeded).toList()) {
            if (!TemporaryStop.isPossible(holder)) {
                problem(holder.name(), ExitCode.PRECONDITION, "it must stop to exchange resources with group '" + name
                        + "', and would then start those that are kept offline; take it offline first");
            }
            // Even a holder that is not online now may be by then.
            change = change.withDisruption((change.disrupts() ? change.disruption() + ", and" : "the change would")
                    + " stop group '" + holder.name() + "' until its own change");
        }
        return new ApplyPlan.Step(change, takesFrom, stopsFirst, edges(shouldFollow, name));
    }

    /// Chooses the member of a cycle that goes ahead of its holder, which then stops until its own change.
    ///
    /// @param cycle each group follows the next one, and the last is the first again
    private String firstOf(List<String> cycle) {
        var required = cycle.stream().flatMap(name -> GroupRelations.required(groups.get(name).after()).stream())
                .collect(Collectors.toSet());
        // A group that requires the stopped one could not restart.
        var cost = Comparator.comparing(TemporaryStop::isNeeded)
                .thenComparing(holder -> required.contains(holder.name()))
                .thenComparing(holder -> !TemporaryStop.isPossible(holder));
        return cycle.get(IntStream.range(0, cycle.size() - 1).boxed()
                .filter(i -> !edges(mustFollow, cycle.get(i)).contains(cycle.get(i + 1)))
                .min(Comparator.comparing(i -> groups.get(cycle.get(i + 1)), cost)).orElse(0));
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
    ///
    /// @param preferences the strongest first; each maps a group to the groups that should go before it
    private Set<String> sorted(Map<String, Set<String>> must, List<Function<String, Set<String>>> preferences,
            Consumer<List<String>> onCycle) {
        var remaining = groups.values().stream()
                .sorted(Comparator.comparing((PlannedChange change) -> change.action() == Action.DELETE)
                        .thenComparing(PlannedChange::disrupts).thenComparing(change -> !change.isBusy()))
                .map(PlannedChange::name).collect(Collectors.toCollection(LinkedHashSet::new));
        var done = new LinkedHashSet<String>();
        while (!remaining.isEmpty()) {
            var next = Optional.<String>empty();
            for (int count = preferences.size(); count >= 0 && next.isEmpty(); count--) {
                var kept = preferences.subList(0, count);
                if (count == 0 && !preferences.isEmpty()) {
                    // One member of the cycle is offline until the others have changed, so they all go next.
                    var cycle = cycle(name -> Stream.concat(edges(must, name).stream(),
                            preferences.getFirst().apply(name).stream()), remaining);
                    cycle.forEach(remaining::addFirst);
                    remaining.addFirst(firstOf(cycle));
                }
                next = remaining.stream().filter(name -> done.containsAll(edges(must, name))
                        && kept.stream().allMatch(before -> done.containsAll(before.apply(name)))).findFirst();
            }
            if (next.isEmpty()) {
                onCycle.accept(cycle(name -> edges(must, name).stream(), remaining));
                break;
            }
            remaining.remove(next.get());
            done.add(next.get());
        }
        return done;
    }

    private static List<String> cycle(Function<String, Stream<String>> successors, Set<String> blocked) {
        var path = new ArrayList<String>();
        var name = blocked.iterator().next();
        while (!path.contains(name)) {
            path.add(name);
            name = successors.apply(name).filter(blocked::contains).findFirst().orElseThrow();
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
