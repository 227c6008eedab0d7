package io.fci.core.preflight;

import io.fci.core.command.Command;
import io.fci.core.pacing.HeadStart;
import io.fci.core.placement.CompetingGroups;
import io.fci.core.placement.CompetingGroups.Competitor;
import io.fci.core.placement.ProbeResults;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupTable;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.Ownership.Owned;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ProbeMethod;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Decides when this node probes each group that should be online, and which results it reports. Not thread-safe.
public final class ProbeSchedule {
    private static final long MIN_INTERVAL_MILLIS = 10_000;
    /// A group that is down because of a finding should start soon after the operator has removed the cause.
    private static final long RECHECK_MILLIS = 1_000;
    /// A process that has just started needs a moment to open its sockets.
    private static final long IDENTIFY_MILLIS = 2_000;
    /// Each resource lengthens the interval, so that the CPU cost of probing does not grow with the cluster.
    private static final long MILLIS_PER_RESOURCE = 50;
    private static final long MILLIS_PER_PROGRAM = 2_000;
    private static final int MAX_PERIODIC_ROUNDS = 4;
    private static final int MAX_ROUNDS = 32;
    /// More would not end before the takeover, and would take CPU time from an election.
    private static final int MAX_EARLY_ROUNDS = 32;

    private final NodeName self;
    private final SortedMap<GroupName, Slot> slots = new TreeMap<>();
    private final SortedSet<Slot> queue = new TreeSet<>(Comparator.comparingLong(Slot::due).thenComparing(Slot::group));
    /// Of the requested groups. An entry changes only while its group is not in [#requested].
    private final SortedMap<GroupName, Integer> priorities = new TreeMap<>();
    /// A start waits for its probes, so the highest priority comes first.
    private final SortedSet<GroupName> requested = new TreeSet<>(Comparator
            .comparing((GroupName name) -> -priorities.getOrDefault(name, 0)).thenComparing(Comparator.naturalOrder()));
    /// Groups that are about to change their owner, and that this standby probes once ahead of their interval.
    private final SortedSet<GroupName> early = new TreeSet<>();
    /// The running rounds that began as early ones.
    private final SortedSet<GroupName> runningEarly = new TreeSet<>();
    /// The running rounds that have found something.
    private final SortedSet<GroupName> withFindings = new TreeSet<>();
    /// What the last round of each group has found, if anything.
    private final SortedMap<GroupName, List<ProbeFinding>> lastFindings = new TreeMap<>();
    private final SortedSet<GroupName> running = new TreeSet<>();
    /// A stop action is tried once, so that one that does not help leaves the resource to the operator.
    private final SortedMap<GroupName, SortedSet<ResourceName>> stopped = new TreeMap<>();
    private GroupTable seen = State.EMPTY.groups();
    private final BackgroundDelay delay = new BackgroundDelay();
    private final HeadStart headStart = new HeadStart();
    private long totalCost;

    private record Slot(GroupName group, long due, long cost) {}

    /// One pass over a group's resources.
    ///
    /// @param activity resources that must not be active on this node
    /// @param containment resources that this node runs, and whose processes the lease must cover
    /// @param leftovers resources to stop before they are probed
    /// @param identified processes that this node runs, and whose command line the cluster should know
    /// @param watched processes that this node manages, and that must not run a second time beside its own
    public record Round(Group group, long incarnation, long revision, List<ResourceSpec> activity,
            List<ResourceSpec> containment, List<ResourceSpec> leftovers, List<Competitor> competitors,
            List<ResourceSpec> identified, List<ResourceSpec> watched) {
        public Round {
            activity = List.copyOf(activity);
            containment = List.copyOf(containment);
            leftovers = List.copyOf(leftovers);
            competitors = List.copyOf(competitors);
            identified = List.copyOf(identified);
            watched = List.copyOf(watched);
        }
    }

    public ProbeSchedule(NodeName self) {
        this.self = self;
    }

    /// The report that makes starts wait for this node; empty once it is on record.
    public Optional<Command.ReportProbes> registration(State state) {
        return node(state).filter(node -> !node.machine().probing())
                .map(node -> new Command.ReportProbes(self, node.life().last(), Optional.empty()));
    }

    /// The rounds to begin now, requested ones first. The caller ends each with [#finished].
    public List<Round> due(State state, long now) {
        var rounds = new ArrayList<Round>();
        node(state).ifPresentOrElse(node -> {
            follow(state, now);
            boolean periodic = !delay.defers(state, now);
            var names = Stream.concat(Stream.concat(requested.stream(), List.copyOf(early).stream()),
                    queue.stream().takeWhile(slot -> periodic && slot.due() <= now).map(Slot::group)).iterator();
            while (names.hasNext()) {
                var name = names.next();
                if (running.size() >= maxRounds(name)) {
                    break;
                }
                if (!headStart.delays(name) && running.add(name)) {
                    if (early.remove(name)) {
                        runningEarly.add(name);
                    }
                    rounds.add(round(state, state.group(name).orElseThrow(), node));
                }
            }
        }, headStart::clear);
        return rounds;
    }

    /// When [#due] has rounds that no event announces; never later than `latest`.
    public long nextLook(long latest) {
        return headStart.nextLook(latest);
    }

    /// Rounds that hang leave room for those that a start waits for.
    private int maxRounds(GroupName name) {
        if (requested.contains(name)) {
            return MAX_ROUNDS;
        }
        return early.contains(name) ? MAX_ROUNDS / 2 : MAX_PERIODIC_ROUNDS;
    }

    /// Makes the groups of a node that has missed several heartbeats due, so that the results are on record when its
    /// lease expires.
    public void overdue(State state, NodeName node) {
        // The others wait for the head start anyway, and would only delay the election.
        probeEarly(HeadStart.first(state.groups().ownedBy(node).toList()).stream());
    }

    /// Leaves out probe programs, because one that is slow would run during the start on the new owner.
    private void probeEarly(Stream<Group> groups) {
        groups.filter(group -> slots.containsKey(group.name()) && group.hasOwnerOtherThan(self))
                .filter(group -> !ProbeResults.hasProbeProgram(group))
                .filter(group -> group.spec().resources().stream()
                        .anyMatch(spec -> ProbeMethod.of(spec) != ProbeMethod.NONE))
                .sorted(Comparator.comparingInt(group -> -group.spec().priority()))
                .limit(MAX_EARLY_ROUNDS - early.size()).map(Group::name).toList().forEach(early::add);
    }

    /// Whether a move or drain has the group probed before it stops anything.
    public static boolean isProbedOnDemand(Group group) {
        return group.desired() == Group.Desired.ONLINE && !group.name().isChild() && group.isToRun()
                && ProbeResults.hasProcessAndOnlyQuickProbes(group);
    }

    /// A round outside the schedule, which needs no [#finished].
    public Optional<Round> onDemand(State state, GroupName name) {
        return node(state).flatMap(node -> state.group(name).filter(ProbeSchedule::isProbedOnDemand)
                .map(group -> round(state, group, node)));
    }

    /// A round of one resource that its owner is about to start. It needs no [#finished], and its result no report.
    public Optional<Round> beforeStart(State state, GroupName name, ResourceName resource) {
        return node(state).flatMap(node -> state.group(name)
                .filter(group -> !ProbeResults.isManagedOn(group, resource, self))
                .flatMap(group -> group.spec().resource(resource).filter(ProbeResults::isProbedProgram)
                        .map(spec -> new Round(group, node.life().last(), state.revision(), List.of(spec), List.of(),
                                List.of(), List.of(), List.of(), List.of()))));
    }

    /// Makes the group's periodic round due.
    public void probeSoon(GroupName name, long now) {
        Optional.ofNullable(slots.get(name)).ifPresent(slot -> put(new Slot(name, now, slot.cost())));
    }

    private static boolean isLeaving(Group group) {
        return group.owner().filter(owner -> owner.intent() instanceof Intent.Stop(Next.Assign _)).isPresent();
    }

    /// The round that the release of a group would request of its owner, if it runs no program and reads no storage.
    public static Optional<Round> beforeRelease(State state, Command.Released release) {
        return state.group(release.group())
                .filter(group -> release.byGuard().isEmpty()
                        && group.desired() == Group.Desired.ONLINE && group.spec().resources().stream()
                                .map(ProbeMethod::of).allMatch(ProbeMethod::isQuick))
                .map(group -> new Round(group, release.incarnation(), state.revision(),
                        group.spec().resources().stream().filter(spec -> ProbeMethod.of(spec) != ProbeMethod.NONE)
                                .toList(),
                        List.of(), List.of(), CompetingGroups.of(state, group), List.of(), List.of()));
    }

    /// The command that records a round's findings; empty if the cluster neither awaits them nor knows otherwise.
    public Optional<Command.ReportProbes> report(State state, Round round, List<ProbeFinding> findings,
            SortedMap<ResourceName, String> fingerprints, SortedMap<ResourceName, List<String>> listeners) {
        round.leftovers().forEach(
                spec -> stopped.computeIfAbsent(round.group().name(), _ -> new TreeSet<>()).add(spec.name()));
        boolean repeated = findings.equals(lastFindings.remove(round.group().name()));
        if (!findings.isEmpty()) {
            withFindings.add(round.group().name());
            lastFindings.put(round.group().name(), List.copyOf(findings));
        }
        return state.group(round.group().name())
                // The cluster would refuse a round that began before the request.
                .filter(group -> group.probes().requests().getOrDefault(self, 0L) <= round.revision())
                .filter(group -> group.probes().requests().containsKey(self)
                        || isNew(ProbeResults.toStore(state, group, self, findings), group, repeated)
                        || !group.probes().listeners().entrySet().containsAll(listeners.entrySet())
                        || fingerprints.entrySet().stream().anyMatch(
                                each -> !group.probes().fingerprintsOf(each.getKey()).contains(each.getValue())))
                .map(group -> new Command.ReportProbes(self, round.incarnation(),
                        Optional.of(new Command.ProbeResult(group.name(), round.revision(), findings, fingerprints,
                                listeners))));
    }

    /// A message that changes with every round, as by a timestamp, is not worth a log entry each time.
    private boolean isNew(List<ProbeFinding> found, Group group, boolean repeated) {
        var stored = group.probes().findingsOf(self);
        return repeated
                ? !found.equals(stored)
                : found.size() != stored.size()
                        || IntStream.range(0, found.size()).anyMatch(i -> !found.get(i).isSameProblem(stored.get(i)));
    }

    /// The command that saves the next owner the wait for this node, after an early round without findings. Losing it
    /// costs only that wait.
    ///
    /// @param began the cluster time at the start of the round
    public Optional<Command.ReportProbes> cleanAhead(State state, Round round, long began) {
        return state.group(round.group().name())
                .filter(group -> runningEarly.contains(group.name())
                        && !group.probes().requests().containsKey(self)
                        && group.owner().filter(owner -> owner.epoch() <= round.revision()).isPresent()
                        && mayGoElsewhere(state, group))
                .map(group -> new Command.ReportProbes(self, round.incarnation(),
                        Optional.of(Command.ProbeResult.cleanAhead(group.name(), round.revision(), began))));
    }

    /// A new owner needs no result of its own.
    private boolean mayGoElsewhere(State state, Group group) {
        var owner = group.owner().orElseThrow();
        return owner.intent() instanceof Intent.Stop(Next.Assign(var target, _)) && target.isPresent()
                ? !target.get().equals(self)
                : ProbeResults.probers(state, group).stream()
                        .anyMatch(node -> !node.equals(self) && !node.equals(owner.node()));
    }

    public void finished(State state, Round round, long now) {
        var name = round.group().name();
        running.remove(name);
        runningEarly.remove(name);
        // The cluster refuses a result from before the owner's epoch, and a finding must not wait for an interval.
        boolean repeats = withFindings.remove(name)
                && state.group(name).flatMap(Group::owner).filter(owner -> owner.epoch() > round.revision())
                        .isPresent();
        var slot = slots.get(name);
        if (slot != null) {
            put(new Slot(name, repeats ? now : now + state.group(name).map(this::interval).orElse(0L), slot.cost()));
        }
    }

    /// Probes the groups with that unit at once, because systemd has reported a change.
    public void unitChanged(String unit, long now) {
        var kind = new ResourceKind.SystemdUnit(unit);
        List.copyOf(slots.values()).stream()
                .filter(slot -> seen.get(slot.group()).spec().resources().stream().anyMatch(r -> r.kind().equals(kind)))
                .forEach(slot -> probeSoon(slot.group(), now));
    }

    private Optional<Node> node(State state) {
        return state.node(self).filter(Node::isUp);
    }

    private void follow(State state, long now) {
        var changed = state.groups().changedSince(seen);
        for (var name : changed) {
            long due = remove(name).map(Slot::due).orElse(Long.MAX_VALUE);
            requested.remove(name);
            priorities.remove(name);
            if (state.group(name).filter(group -> group.probes().uncleanNodes().contains(self)).isEmpty()) {
                stopped.remove(name);
            }
            state.group(name)
                    .filter(group -> group.desired() == Group.Desired.ONLINE
                            && (group.spec().mayRunOn(self) || group.probes().formerOwners().contains(self))
                            && !state.isWitness(self))
                    .ifPresent(group -> {
                        long wait = hasNewProcess(group) ? IDENTIFY_MILLIS : interval(group);
                        put(new Slot(name, Math.min(due, now + wait), cost(group)));
                        if (group.probes().requests().containsKey(self)) {
                            priorities.put(name, group.spec().priority());
                            requested.add(name);
                        }
                    });
        }
        early.retainAll(slots.keySet());
        lastFindings.keySet().retainAll(slots.keySet());
        probeEarly(changed.stream().flatMap(name -> state.group(name).stream()).filter(ProbeSchedule::isLeaving)
                .filter(group -> Optional.ofNullable(seen.get(group.name())).filter(ProbeSchedule::isLeaving)
                        .isEmpty()));
        headStart.assigned(changed.stream().flatMap(name -> state.group(name).stream()).filter(this::hasNewOwner)
                .toList(), now);
        headStart.release(state, now);
        seen = state.groups();
    }

    private boolean hasNewOwner(Group group) {
        var before = seen.get(group.name());
        return before != null && group.owner()
                .filter(owner -> owner.epoch() > before.owner().map(Owned::epoch).orElse(0L)).isPresent();
    }

    private boolean hasNewProcess(Group group) {
        var before = Optional.ofNullable(seen.get(group.name()));
        return group.resources().keySet().stream().anyMatch(name -> ProbeResults.learnsListeners(group, name, self)
                && before.filter(old -> ProbeResults.learnsListeners(old, name, self)).isEmpty());
    }

    private long interval(Group group) {
        return group.probes().findingsOf(self).stream().anyMatch(ProbeFinding::blocksStart)
                ? Math.max(RECHECK_MILLIS, cost(group))
                : Math.max(MIN_INTERVAL_MILLIS, totalCost);
    }

    private static long cost(Group group) {
        return group.spec().resources().stream()
                .mapToLong(spec -> ProbeMethod.of(spec).runsProgram() ? MILLIS_PER_PROGRAM : MILLIS_PER_RESOURCE).sum();
    }

    private Round round(State state, Group group, Node node) {
        var probes = group.probes();
        // An owner probes a held resource only on request: it may still be stopping the previous definition.
        boolean probesActivity = !group.isOwnedBy(self) || probes.requests().containsKey(self)
                || probes.findingsOf(self).stream().anyMatch(ProbeFinding::blocksStart);
        Predicate<ResourceSpec> managed = spec -> ProbeResults.isManagedOn(group, spec.name(), self);
        var resources = group.spec().resources();
        return new Round(group, node.life().last(), state.revision(),
                resources.stream().filter(managed.negate())
                        .filter(spec -> probesActivity && ProbeMethod.of(spec) != ProbeMethod.NONE)
                        .filter(spec -> resources.stream().filter(managed).noneMatch(own -> sharesStorage(spec, own)))
                        .toList(),
                resources.stream().filter(managed).filter(spec -> spec.kind() instanceof ResourceKind.Program)
                        .toList(),
                ProbeResults.leftovers(state, group, self).stream().filter(managed.negate())
                        .filter(spec -> !stopped.getOrDefault(group.name(), Sorted.emptySet()).contains(spec.name()))
                        .toList(),
                // A group that only changes its owner keeps its disks and units, even against an older one.
                probes.rechecks().contains(self) ? List.of() : CompetingGroups.of(state, group),
                resources.stream().filter(spec -> ProbeResults.learnsCommand(group, spec.name(), self))
                        // A process that keeps changing its title would cost a log entry in every round.
                        .filter(spec -> !ProbeResults.isUnrecognisable(group, spec)).toList(),
                resources.stream().filter(spec -> ProbeResults.isWatchedOn(group, spec.name(), self)).toList());
    }

    /// The owner would find the group's own mount, such as another subvolume. Its start refuses a foreign one anyway.
    private static boolean sharesStorage(ResourceSpec one, ResourceSpec other) {
        return one.kind() instanceof FileSystem a && other.kind() instanceof FileSystem b
                && (a.device().equals(b.device()) || (a.format().equals("btrfs") && b.format().equals("btrfs")));
    }

    private void put(Slot slot) {
        remove(slot.group());
        slots.put(slot.group(), slot);
        queue.add(slot);
        totalCost += slot.cost();
    }

    private Optional<Slot> remove(GroupName name) {
        var slot = Optional.ofNullable(slots.remove(name));
        slot.ifPresent(old -> {
            queue.remove(old);
            totalCost -= old.cost();
        });
        return slot;
    }
}
