package io.fci.core.state;

import io.fci.core.state.ResourceSpec.AnyOf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The dependency graph of one group: an AND of ORs per resource. A resource starts when each clause has an online
/// member, and must stop before the last online member of a clause does.
public final class Dependencies {
    private static final SortedSet<ResourceName> NONE = Collections.unmodifiableSortedSet(new TreeSet<>());

    private final SortedMap<ResourceName, List<AnyOf>> clauses = new TreeMap<>();
    /// Of each resource that another one names, those that do: asked for every resource at every report of one.
    private final SortedMap<ResourceName, SortedSet<ResourceName>> dependents = new TreeMap<>();

    private Dependencies(List<ResourceSpec> resources) {
        for (var resource : resources) {
            clauses.put(resource.name(), resource.dependsOn());
            for (var clause : resource.dependsOn()) {
                for (var provider : clause.members()) {
                    dependents.computeIfAbsent(provider, _ -> new TreeSet<>()).add(resource.name());
                }
            }
        }
    }

    /// @param resources with unique names whose dependencies exist
    public static Dependencies of(List<ResourceSpec> resources) {
        return new Dependencies(resources);
    }

    /// Adds an implied dependency, while [MountOrder] is still building the graph.
    void add(ResourceName dependent, ResourceName provider) {
        var all = new ArrayList<>(clauses.getOrDefault(dependent, List.of()));
        all.add(new AnyOf(List.of(provider)));
        clauses.put(dependent, all);
        dependents.computeIfAbsent(provider, _ -> new TreeSet<>()).add(dependent);
    }

    /// Whether the resource may run, given what is online.
    public boolean satisfied(ResourceName resource, Predicate<ResourceName> online) {
        for (var clause : clauses.getOrDefault(resource, List.of())) {
            if (!any(clause, online)) {
                return false;
            }
        }
        return true;
    }

    private static boolean any(AnyOf clause, Predicate<ResourceName> test) {
        for (var member : clause.members()) {
            if (test.test(member)) {
                return true;
            }
        }
        return false;
    }

    private boolean namesAny(ResourceName resource, Predicate<ResourceName> test) {
        for (var clause : clauses.getOrDefault(resource, List.of())) {
            if (any(clause, test)) {
                return true;
            }
        }
        return false;
    }

    /// Resources that name this one in a clause.
    public SortedSet<ResourceName> directDependents(ResourceName provider) {
        return dependents.getOrDefault(provider, NONE);
    }

    /// Everything the resource names, directly or through others.
    public SortedSet<ResourceName> providers(ResourceName resource) {
        var found = new TreeSet<ResourceName>();
        collect(resource, found);
        return found;
    }

    private void collect(ResourceName resource, SortedSet<ResourceName> found) {
        for (var clause : clauses.getOrDefault(resource, List.of())) {
            for (var member : clause.members()) {
                if (found.add(member)) {
                    collect(member, found);
                }
            }
        }
    }

    /// With what is gone, also what cannot do without it.
    public SortedSet<ResourceName> lostWith(SortedSet<ResourceName> gone) {
        var lost = new TreeSet<>(gone);
        if (!gone.isEmpty()) {
            for (var name : startOrder()) {
                if (!satisfied(name, provider -> !lost.contains(provider))) {
                    lost.add(name);
                }
            }
        }
        return lost;
    }

    /// A resource that no resource depends on: the state of the group is the state of these.
    public boolean isTopLevel(ResourceName resource) {
        return directDependents(resource).isEmpty();
    }

    /// Providers before dependents; among equals by name.
    public List<ResourceName> startOrder() {
        var order = new ArrayList<ResourceName>();
        var remaining = new TreeSet<>(clauses.keySet());
        Predicate<ResourceName> waiting = remaining::contains;
        while (!remaining.isEmpty()) {
            var ready = new ArrayList<ResourceName>();
            for (var name : remaining) {
                if (!namesAny(name, waiting)) {
                    ready.add(name);
                }
            }
            if (ready.isEmpty()) {
                throw new IllegalStateException("dependency cycle among " + remaining);
            }
            order.addAll(ready);
            ready.forEach(remaining::remove);
        }
        return order;
    }

    /// A cycle as a path that ends where it began; empty: there is none.
    public Optional<List<ResourceName>> cycle() {
        var done = new TreeSet<ResourceName>();
        for (var start : clauses.keySet()) {
            var cycle = cycleFrom(start, new ArrayList<>(), done);
            if (cycle.isPresent()) {
                return cycle;
            }
        }
        return Optional.empty();
    }

    private Optional<List<ResourceName>> cycleFrom(ResourceName at, List<ResourceName> path,
            SortedSet<ResourceName> done) {
        int seen = path.indexOf(at);
        if (seen >= 0) {
            var cycle = new ArrayList<>(path.subList(seen, path.size()));
            cycle.add(at);
            return Optional.of(cycle);
        }
        if (done.contains(at)) {
            return Optional.empty();
        }
        path.add(at);
        for (var clause : clauses.getOrDefault(at, List.of())) {
            for (var member : clause.members()) {
                var cycle = cycleFrom(member, path, done);
                if (cycle.isPresent()) {
                    return cycle;
                }
            }
        }
        path.removeLast();
        done.add(at);
        return Optional.empty();
    }
}
