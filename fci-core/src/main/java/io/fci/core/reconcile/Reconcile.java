package io.fci.core.reconcile;

import io.fci.core.reconcile.Observed.Held;
import io.fci.core.reconcile.Observed.Phase;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.reconcile.Orders.GroupOrder;
import io.fci.core.state.Dependencies;
import io.fci.core.state.MountOrder;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides for one node: what to do next so that the machine looks like its orders. Whatever can be done at the same time
/// is in one list: resources start when their providers run and stop when nothing that needs them is left, in parallel
/// where the graph allows.
public final class Reconcile {
    /// A check that is due but cannot be made now is looked at again after this long.
    private static final long OVERDUE_MILLIS = 50;

    private Reconcile() {}

    /// @param incarnation the life that the node's lease is held for; orders of another one are not carried out
    /// @param now monotonic milliseconds of this node
    /// @return steps that are not under way yet; empty: nothing to do before something changes or [#nextLook] is reached
    public static List<Step> steps(Orders orders, Observed observed, long incarnation, long now) {
        var steps = new ArrayList<Step>();
        var ordered = new TreeMap<EpochKey, GroupOrder>();
        for (var order : orders.groups()) {
            if (order.incarnation() == incarnation) {
                ordered.put(order.key(), order);
            }
        }
        observed.held().forEach((key, held) -> {
            if (!ordered.containsKey(key) && held.incarnation() == incarnation) {
                stop(steps, key, held, List.of());
            }
        });
        ordered.forEach((key, order) -> {
            var held = observed.held().get(key);
            if (observed.closed().contains(key)) {
                if (!order.run()) {
                    steps.add(new Step.Release(key, incarnation));
                }
            } else if (held == null) {
                steps.add(order.run() ? new Step.Open(key, incarnation) : new Step.Close(key, incarnation));
            } else if (order.run()) {
                run(steps, order, held, now);
            } else {
                stop(steps, key, held, order.spec().resources());
            }
        });
        return steps;
    }

    private static void run(List<Step> steps, GroupOrder order, Held held, long now) {
        if (held.busy()) {
            return;
        }
        if (!held.opened()) {
            steps.add(new Step.Open(order.key(), order.incarnation()));
            return;
        }
        var dependencies = MountOrder.dependencies(order.spec().resources());
        var providing = providing(order, held, dependencies);
        remove(steps, order, held, providing);
        for (var spec : order.spec().resources()) {
            var wanted = order.resources().get(spec.name());
            var there = held.resources().get(spec.name());
            boolean provided = dependencies.satisfied(spec.name(), providing::contains);
            var phase = there == null ? Phase.IDLE : there.phase();
            switch (phase) {
                case IDLE -> {
                    boolean stale = there != null && there.failed() && there.attempt() >= wanted.attempt();
                    boolean rested = there == null || !there.failed()
                            || now - there.since() >= spec.policy().restMillis(wanted.restarts());
                    if (!wanted.down() && provided && !stale && rested) {
                        steps.add(new Step.Start(order.key(), order.incarnation(), spec, wanted.attempt(),
                                wanted.vacated()));
                    }
                }
                case UNREADY -> {
                    if (wanted.down() || wanted.attempt() > there.attempt() || !provided) {
                        stopUnlessNeeded(steps, order, held, there, dependencies, providing);
                    } else if (!there.checking() && now >= there.nextCheck()) {
                        steps.add(new Step.Check(order.key(), order.incarnation(), spec));
                    }
                }
                case RUNNING -> {
                    if (!providing.contains(spec.name())) {
                        stopUnlessNeeded(steps, order, held, there, dependencies, providing);
                    } else if (!wanted.maintained() && !there.checking() && now >= there.nextCheck()) {
                        steps.add(new Step.Check(order.key(), order.incarnation(), spec));
                    }
                }
                case BROKEN -> steps.add(new Step.Stop(order.key(), order.incarnation(), there.spec()));
                case STARTING, STOPPING -> {
                }
            }
        }
    }

    /// What is of the group no more stops, and nothing else for it. What was started on it and has to stop as well does so first.
    private static void remove(List<Step> steps, GroupOrder order, Held held, SortedSet<ResourceName> providing) {
        if (order.resources().keySet().containsAll(held.resources().keySet())) {
            return;
        }
        var needed = new TreeSet<ResourceName>();
        held.resources().values().stream()
                .filter(there -> order.resources().containsKey(there.spec().name()) && there.phase() != Phase.IDLE
                        && !providing.contains(there.spec().name()))
                .forEach(there -> there.spec().dependsOn().forEach(any -> needed.addAll(any.members())));
        var removed = held.resources().values().stream().map(Observed.Resource::spec)
                .filter(spec -> !order.resources().containsKey(spec.name()) && !needed.contains(spec.name())).toList();
        if (!removed.isEmpty()) {
            end(steps, order.key(), held, removed);
        }
    }

    /// What runs, is meant to (not kept offline, not given up, no newer start of it wanted), and has what it needs, all the
    /// way down: what runs on something that has gone does not keep anybody else online.
    private static SortedSet<ResourceName> providing(GroupOrder order, Held held, Dependencies dependencies) {
        var providing = new TreeSet<ResourceName>();
        for (var name : dependencies.startOrder()) {
            var there = held.resources().get(name);
            var wanted = order.resources().get(name);
            if (there != null && there.phase() == Phase.RUNNING && !wanted.down()
                    && wanted.attempt() <= there.attempt() && dependencies.satisfied(name, providing::contains)) {
                providing.add(name);
            }
        }
        return providing;
    }

    /// It has to stop while the group goes on. Who has another provider does not wait for it, and it not for them.
    private static void stopUnlessNeeded(List<Step> steps, GroupOrder order, Held held, Observed.Resource there,
            Dependencies dependencies, SortedSet<ResourceName> providing) {
        boolean needed = dependencies.directDependents(there.spec().name()).stream()
                .filter(dependent -> !dependencies.satisfied(dependent, providing::contains))
                .map(held.resources()::get)
                .anyMatch(d -> d != null && d.phase() != Phase.IDLE);
        if (!needed) {
            steps.add(new Step.Stop(order.key(), order.incarnation(), there.spec()));
        }
    }

    /// @param specified what is known of the resources by now: what they depend on may have changed since they were started
    private static void stop(List<Step> steps, EpochKey key, Held held, List<ResourceSpec> specified) {
        if (held.busy()) {
            held.resources().keySet().stream().filter(name -> held.is(name, Phase.STARTING))
                    .forEach(name -> steps.add(new Step.Cancel(key, held.incarnation(), name)));
            return;
        }
        var specs = new TreeMap<ResourceName, ResourceSpec>();
        held.resources().forEach((name, there) -> specs.put(name, there.spec()));
        specified.forEach(spec -> specs.replace(spec.name(), spec));
        if (!end(steps, key, held, specs.values())) {
            steps.add(new Step.Close(key, held.incarnation()));
        }
    }

    /// Dependents first. Definitions of different times may each wait for the other; then there is no order to keep.
    ///
    /// @param specs of resources of which none is wanted any more
    /// @return whether something of them is left
    private static boolean end(List<Step> steps, EpochKey key, Held held, Collection<ResourceSpec> specs) {
        var dependencies = MountOrder.dependencies(List.copyOf(specs));
        var left = specs.stream().map(spec -> held.resources().get(spec.name()))
                .filter(there -> there.phase() != Phase.IDLE).toList();
        var up = left.stream().filter(there -> there.phase() == Phase.UNREADY || there.phase() == Phase.RUNNING
                || there.phase() == Phase.BROKEN).toList();
        var free = up.stream().filter(there -> dependencies.directDependents(there.spec().name()).stream()
                .map(held.resources()::get).allMatch(d -> d == null || d.phase() == Phase.IDLE)).toList();
        left.stream().filter(there -> there.phase() == Phase.STARTING)
                .forEach(there -> steps.add(new Step.Cancel(key, held.incarnation(), there.spec().name())));
        (free.isEmpty() && up.size() == left.size() ? up : free)
                .forEach(there -> steps.add(new Step.Stop(key, held.incarnation(), there.spec())));
        return !left.isEmpty();
    }

    /// When to look again although nothing happened: the next check or the end of a rest before a restart; never later than
    /// `latest`.
    public static long nextLook(Orders orders, Observed observed, long now, long latest) {
        long next = latest;
        for (var order : orders.groups()) {
            var held = observed.held().get(order.key());
            if (held == null || !order.run()) {
                continue;
            }
            for (var spec : order.spec().resources()) {
                var there = held.resources().get(spec.name());
                if (there != null && there.phase() == Phase.RUNNING && !there.checking()
                        && !order.resources().get(spec.name()).maintained()) {
                    next = Math.min(next, Math.max(there.nextCheck(), now + OVERDUE_MILLIS));
                } else if (there != null && there.phase() == Phase.UNREADY) {
                    next = Math.min(next, there.since() + spec.policy().startTimeoutMillis());
                    next = there.checking() ? next : Math.min(next, there.nextCheck());
                } else if (there != null && there.phase() == Phase.IDLE && there.failed()) {
                    long rested = there.since()
                            + spec.policy().restMillis(order.resources().get(spec.name()).restarts());
                    next = rested > now ? Math.min(next, rested) : next;
                }
            }
        }
        return Math.max(next, now);
    }
}
