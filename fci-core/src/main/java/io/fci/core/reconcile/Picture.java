package io.fci.core.reconcile;

import io.fci.core.reconcile.Observed.Phase;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.GroupName;
import io.fci.core.state.HealthCheck;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What is believed to be on this machine, and with what it was started. What it shows to [io.fci.core.reconcile.Reconcile] is an
/// immutable copy.
final class Picture {
    private final SortedMap<EpochKey, Held> held = new TreeMap<>();
    private final TreeSet<EpochKey> closed = new TreeSet<>();

    static final class Held {
        final long incarnation;
        final SortedMap<ResourceName, Resource> resources = new TreeMap<>();
        boolean opened;
        boolean busy;
        /// What the guard has confirmed; empty: nobody knows which terms it has.
        Optional<GuardTerms> terms = Optional.empty();

        Held(long incarnation) {
            this.incarnation = incarnation;
        }

        /// The resources of which something may be on the machine, as they were started.
        List<ResourceSpec> present() {
            return resources.values().stream().filter(r -> r.phase != Phase.IDLE).map(r -> r.spec).toList();
        }
    }

    static final class Resource {
        final ResourceSpec spec;
        final int attempt;
        final Checkup checkup;
        long began;
        Phase phase;
        /// It was started together with the opening of its epoch, whose outcome is unknown.
        boolean epochUnconfirmed;
        boolean failed;
        boolean checking;
        /// If it turns out to have stopped, that was planned or happened in maintenance, and is no failure.
        boolean excused;
        /// It is not wanted any more although its start is still under way.
        boolean unwanted;
        /// The log was told that it is stopped.
        boolean toldStopped;
        /// Since when it was to stop and could not be stopped; the log was told. 0: it can, as far as is known.
        long stuckSince;
        /// How its process ended, if it has.
        Optional<String> ended = Optional.empty();
        /// Something was said, or left open by the start, that the next check, which is due at once, confirms or not.
        boolean suspected;
        /// The health check that is under way.
        Optional<HealthCheck> asked = Optional.empty();
        /// When it entered its phase. An extension of the start timeout moves that forward.
        long since;
        /// Until when its program has asked to be waited for; empty: it has not asked.
        OptionalLong extendedUntil = OptionalLong.empty();
        long nextCheck;
        /// What the next daemon would find.
        Optional<Memo> remembered = Optional.empty();

        Resource(ResourceSpec spec, int attempt, long now) {
            this.spec = spec;
            this.attempt = attempt;
            this.began = now;
            this.checkup = new Checkup(now);
            this.phase = Phase.STARTING;
            this.since = now;
        }

        boolean isBeingCancelled() {
            return unwanted && phase == Phase.STARTING;
        }

        void enter(Phase next, long now) {
            phase = next;
            since = now;
        }

        /// What the next daemon can go on with; empty: it has to begin anew.
        Optional<Memo> memo() {
            boolean settled = !unwanted && (phase == Phase.RUNNING || phase == Phase.UNREADY);
            return settled
                    ? Optional.of(new Memo(checkup.passedOf(spec), attempt, phase == Phase.RUNNING))
                    : Optional.empty();
        }

        /// The guard reports the exit of a process, and a name has nothing to check, so neither is polled without cause.
        long checkDue() {
            boolean passive = spec.kind() instanceof ResourceKind.Process
                    || spec.kind() instanceof ResourceKind.NetworkName;
            return passive && checkup.isEmpty() && !suspected && ended.isEmpty() ? Long.MAX_VALUE : nextCheck;
        }

        void checkAfter(long now, long millis) {
            nextCheck = suspected ? now : checkup.next().orElse(now + millis);
        }
    }

    Held hold(EpochKey key, long incarnation) {
        return held.computeIfAbsent(key, k -> new Held(incarnation));
    }

    SortedMap<EpochKey, Held> of(GroupName group) {
        return held.subMap(first(group), last(group));
    }

    private static EpochKey first(GroupName group) {
        return new EpochKey(group, Long.MIN_VALUE);
    }

    private static EpochKey last(GroupName group) {
        return new EpochKey(group, Long.MAX_VALUE);
    }

    Optional<Held> held(EpochKey key) {
        return Optional.ofNullable(held.get(key));
    }

    Optional<Resource> resource(EpochKey key, ResourceName name) {
        return held(key).map(h -> h.resources.get(name));
    }

    /// Whether a resource that depends on this one, directly or not, is being stopped.
    boolean hasStoppingDependant(Subject subject) {
        var resources = held(subject.key()).map(h -> h.resources).orElseGet(TreeMap::new);
        var providers = new TreeSet<ResourceName>();
        var open = new ArrayList<>(resources.values().stream().filter(r -> r.phase == Phase.STOPPING).toList());
        while (!open.isEmpty()) {
            open.removeLast().spec.dependsOn().stream().flatMap(any -> any.members().stream())
                    .filter(name -> resources.containsKey(name) && providers.add(name))
                    .forEach(name -> open.add(resources.get(name)));
        }
        return subject.resource().filter(providers::contains).isPresent();
    }

    /// Nothing of it is left, proved by the hands.
    void close(EpochKey key) {
        held.remove(key);
        closed.add(key);
    }

    /// The hands found something of it although every stop was answered: what was given up or got no answer may have been
    /// done after the stop. All of it is stopped again.
    void stopAgain(EpochKey key, long now) {
        held(key).ifPresent(h -> h.resources.values().forEach(r -> r.enter(Phase.BROKEN, now)));
    }

    /// The log does not mention them any more.
    void forgetClosed(GroupName group, List<EpochKey> ordered) {
        closed.subSet(first(group), last(group)).retainAll(ordered);
    }

    /// The guard has ended everything.
    void clear() {
        held.clear();
        closed.clear();
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    Observed observed() {
        return observed(held, closed);
    }

    Observed observed(GroupName group) {
        return observed(of(group), closed.subSet(first(group), last(group)));
    }

    private static Observed observed(SortedMap<EpochKey, Held> held, SortedSet<EpochKey> closed) {
        var copy = new TreeMap<EpochKey, Observed.Held>();
        for (Map.Entry<EpochKey, Held> e : held.entrySet()) {
            var resources = new TreeMap<ResourceName, Observed.Resource>();
            e.getValue().resources.forEach((name, r) -> resources.put(name,
                    new Observed.Resource(r.spec, r.attempt, r.phase, r.failed, r.since, r.checkDue(), r.checking)));
            copy.put(e.getKey(),
                    new Observed.Held(e.getValue().incarnation, e.getValue().opened, e.getValue().busy, resources));
        }
        return new Observed(copy, closed);
    }
}
