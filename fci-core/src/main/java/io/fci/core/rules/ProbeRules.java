package io.fci.core.rules;

import static io.fci.core.command.Refusal.Reason.STALE;

import io.fci.core.command.Command;
import io.fci.core.placement.ProbeResults;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.MessageCode;
import io.fci.core.state.MountOrder;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ProbeMethod;
import io.fci.core.state.ProbeState;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.ResourceState;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Probe before start: an owner starts nothing while a possible owner may run the same resource outside the group.
/// Standbys probe ahead of a change of owner, so a failover normally finds recent results and does not wait.
public final class ProbeRules {
    /// Shorter than the default lease wait, so that a stray resource from before a crash is always found.
    private static final long MAX_RESULT_AGE_MILLIS = 500;

    private ProbeRules() {}

    public static void report(Turn turn, Command.ReportProbes c) {
        var node = turn.member(c.node());
        if (!node.isUpAs(c.incarnation())) {
            throw Refused.because(STALE, "incarnation " + c.incarnation() + " of node " + c.node() + " is not current");
        }
        if (!node.machine().probing()) {
            turn.put(node.withProbing());
        }
        c.result().ifPresent(result -> store(turn, c.node(), result));
    }

    private static void store(Turn turn, NodeName node, Command.ProbeResult result) {
        var group = GroupRules.find(turn, result.group(), OptionalLong.empty());
        long required = Math.max(group.probes().requests().getOrDefault(node, group.versions().createRevision()),
                group.owner().map(Ownership.Owned::epoch).orElse(0L));
        if (result.revision() < required || group.desired() != Group.Desired.ONLINE) {
            throw Refused.because(STALE, "group " + group.name() + " has changed since " + node + " probed it");
        }
        if (result.isAboutCoverage()) {
            UncoveredRules.examined(turn, group, node, result);
            UncoveredRules.detected(turn, turn.group(group.name()), node, result);
            return;
        }
        var before = group.probes().findingsOf(node);
        if (result.aheadAt().isPresent()) {
            // It may arrive after a later result, so it answers no request and removes no finding.
            if (result.findings().isEmpty() && before.isEmpty()) {
                turn.put(group.withProbes(
                        group.probes().withCleanAt(node, Math.min(result.aheadAt().getAsLong(), turn.now()))));
            }
            return;
        }
        var after = ProbeResults.toStore(turn.state(), group, node, result.findings());
        var added = after.stream().filter(finding -> Feature.CURRENT_FINDINGS.isIn(turn.state())
                ? before.stream().noneMatch(finding::isSameProblem)
                : !before.contains(finding)).toList();
        var probes = withFingerprints(group, node, result).withResult(node, after);
        if (!probes.holdsAny() && added.stream().anyMatch(finding -> finding.kind() == ProbeFinding.Kind.ACTIVE
                && ProbeResults.runsProgram(group, finding.resource()))) {
            // The other standbys show whether this is a second copy or shared state.
            probes = probes.withRequests(standbys(turn, group).stream()
                    .filter(other -> !other.equals(node) && group.probes().findingsOf(other).isEmpty()).toList(),
                    turn.revision());
        }
        if (probes.equals(group.probes())) {
            return;
        }
        turn.put(group.withProbes(probes));
        for (var finding : added) {
            turn.event(finding.blocksStart() ? Severity.ERROR : Severity.WARNING, EventCode.PROBE_FINDING, group,
                    Optional.of(node),
                    MessageCode.PROBE_FINDING.of(finding.resource(), group.name(), node, finding.message()),
                    "resource", finding.resource().value(), "kind", finding.kind().name());
        }
        if (after.isEmpty() && !before.isEmpty()) {
            turn.event(Severity.INFO, EventCode.PROBE_CLEAR, group, Optional.of(node),
                    MessageCode.PROBE_CLEAR.of(group.name(), node));
        }
        resume(turn, turn.group(group.name()));
    }

    private static ProbeState withFingerprints(Group group, NodeName node, Command.ProbeResult result) {
        var probes = group.probes();
        for (var each : result.fingerprints().entrySet()) {
            if (ProbeResults.learnsCommand(group, each.getKey(), node)
                    && each.getValue().length() <= ProbeState.MAX_FINGERPRINT_LENGTH) {
                probes = probes.withFingerprint(each.getKey(), each.getValue());
            }
        }
        for (var each : result.listeners().entrySet()) {
            var values = each.getValue();
            if (ProbeResults.learnsListeners(group, each.getKey(), node) && values.size() <= ProbeState.MAX_LISTENERS
                    && values.stream().allMatch(value -> value.length() <= ProbeState.MAX_FINGERPRINT_LENGTH)) {
                // They replace the earlier ones, because another instance may take a port that this one has left.
                probes = probes.withListeners(Sorted.withList(probes.listeners(), each.getKey(), values));
            }
        }
        return probes;
    }

    /// Holds the start of a group that has just been assigned, unless the results on record allow it.
    ///
    /// @param previous the last owner, unless that is the new one
    static Group assigned(Turn turn, Group group, Optional<NodeName> previous) {
        boolean wasOffline = Operations.running(turn, group).filter(o -> o.kind() == Operation.Kind.ONLINE).isPresent();
        var next = holdForRecentResults(turn, holdForAllNodes(turn, UncoveredRules.assigned(group), wasOffline));
        // An owner does not probe what it runs, so it has no result on record. A restart by hand leaves a copy there.
        return previous.filter(_ -> Feature.FORMER_OWNER_PROBES.isIn(turn.state()) && isProbed(group))
                .flatMap(turn.state()::node).filter(node -> node.isUp() && node.machine().probing() && node.reports())
                .map(node -> {
                    var name = node.name();
                    var probes = next.probes().withStartHeld(true).withRequests(List.of(name), turn.revision());
                    // Such a node has not just verified its stop, so it is probed as strictly as any standby.
                    boolean asStandby = node.mayHost(group.spec()) && (wasOffline
                            || group.probes().requests().containsKey(name)
                            || group.probes().uncleanNodes().contains(name));
                    return next.withProbes(asStandby ? probes : probes.withFormerOwner(name));
                }).orElse(next);
    }

    /// Answers the request that the release has just made of the former owner. A node that counts as a standby must
    /// probe again, because its request may have another cause.
    static void releasedClean(Turn turn, GroupName name, NodeName node, long generation) {
        if (turn.state().group(name).filter(group -> group.versions().generation() == generation
                && group.desired() == Group.Desired.ONLINE && group.probes().formerOwners().contains(node)
                && group.probes().requests().getOrDefault(node, -1L) == turn.revision()).isPresent()) {
            store(turn, node, new Command.ProbeResult(name, turn.revision(), List.of()));
        }
    }

    /// What remains of the results when the group goes offline. Only its mark gets a node probed that may not host it.
    static ProbeState whileOffline(Turn turn, Group group) {
        var kept = ProbeState.NONE.withFingerprints(group.probes().fingerprints())
                .withListeners(group.probes().listeners()).withUncovered(group.probes().uncovered())
                .withCovered(group.probes().covered());
        for (var name : group.probes().formerOwners()) {
            if (turn.state().node(name).filter(node -> !node.mayHost(group.spec())).isPresent()) {
                kept = kept.withFormerOwner(name);
            }
        }
        return kept;
    }

    private static Group holdForAllNodes(Turn turn, Group group, boolean wasOffline) {
        if (!wasOffline && group.probes().equals(ProbeState.NONE)) {
            return group;
        }
        var nodes = ProbeResults.probers(turn.state(), group);
        boolean held = !nodes.isEmpty() && isProbed(group) && (wasOffline || isStillHeld(turn, group)
                || !ProbeResults.blocking(turn.state(), group).isEmpty());
        return group
                .withProbes(group.probes().withStartHeld(held).withRequests(held ? nodes : List.of(), turn.revision())
                        .retainFindings(finding -> finding.kind() != ProbeFinding.Kind.UNCONTAINED));
    }

    /// Rechecks of the last assignment are only renewed, so that a second failure does not make them strict.
    private static boolean isStillHeld(Turn turn, Group group) {
        var probes = group.probes();
        var pending = ProbeResults.pending(turn.state(), group);
        boolean onlyRechecks = !probes.rechecks().isEmpty() && probes.rechecks().containsAll(pending)
                && probes.heldResources().isEmpty();
        return !onlyRechecks && (probes.holdsAny() || !pending.isEmpty());
    }

    /// A stray resource may have started since a standby's periodic probe, or its report may still be on the way. The
    /// new owner's start finds most kinds by itself, but an agent or a script would take them for its own work.
    private static Group holdForRecentResults(Turn turn, Group group) {
        var probes = group.probes().withoutCleanTimes();
        if (!Feature.RECENT_PROBES.isIn(turn.state()) || probes.startHeld() || group.name().isChild()) {
            return group.withProbes(probes);
        }
        var owner = group.owner().orElseThrow().node();
        var awaited = ProbeResults.probers(turn.state(), group).stream()
                .filter(node -> ProbeResults.canRecheck(turn.state(), group, node))
                .filter(node -> node.equals(owner)
                        ? ProbeResults.hasProbeProgram(group)
                        : !group.probes().wasCleanSince(node, turn.now() - MAX_RESULT_AGE_MILLIS))
                .toList();
        return group.withProbes(probes.withStartHeld(!awaited.isEmpty()).withRechecks(awaited, turn.revision()));
    }

    /// Requests new results after an update, and holds the programs that the update would start in a running group.
    static Group updated(Turn turn, Group before, Group after) {
        var fingerprints = new TreeMap<>(after.probes().fingerprints());
        fingerprints.keySet().removeIf(name -> !command(before, name).equals(command(after, name)));
        var listeners = new TreeMap<>(after.probes().listeners());
        listeners.keySet().removeIf(name -> !subject(before, name).equals(subject(after, name)));
        return requestAfterUpdate(turn, before, UncoveredRules.updated(turn.state(), before,
                after.withProbes(after.probes().withFingerprints(fingerprints).withListeners(listeners))));
    }

    private static Optional<List<String>> command(Group group, ResourceName name) {
        return group.spec().resource(name).map(ResourceSpec::kind).filter(ResourceKind.Process.class::isInstance)
                .map(kind -> ((ResourceKind.Process) kind).command());
    }

    private static Group requestAfterUpdate(Turn turn, Group before, Group after) {
        var changed = new TreeSet<ResourceName>();
        Stream.concat(before.resources().keySet().stream(), after.resources().keySet().stream())
                .filter(name -> !subject(before, name).equals(subject(after, name))).forEach(changed::add);
        if (after.desired() != Group.Desired.ONLINE || ProbeResults.probers(turn.state(), after).isEmpty()
                || changed.isEmpty() && before.spec().possibleNodes().equals(after.spec().possibleNodes())) {
            return after.withProbes(after.probes().retainFindings(finding -> !changed.contains(finding.resource())));
        }
        var held = new TreeSet<>(after.probes().heldResources());
        changed.stream().filter(name -> startsProbedProgram(before, after, name)).forEach(held::add);
        held.retainAll(after.resources().keySet());
        // An owner that is still stopping a replaced resource would report its own instance.
        boolean ownerToo = after.probes().startHeld() || changed.stream().noneMatch(before.resources()::containsKey);
        return after.withProbes(after.probes().retainFindings(finding -> !changed.contains(finding.resource()))
                .withRequests(ownerToo ? ProbeResults.probers(turn.state(), after) : standbys(turn, after),
                        turn.revision())
                .withHeldResources(held));
    }

    private static Optional<List<Object>> subject(Group group, ResourceName name) {
        return group.spec().resource(name).map(spec -> List.of(spec.kind(), spec.probe(),
                spec.probe() == ProbeMethod.Setting.CHECKS ? spec.checks() : List.of()));
    }

    private static boolean startsProbedProgram(Group before, Group after, ResourceName name) {
        return after.owner().isPresent()
                && after.spec().resource(name).filter(ProbeResults::isProbedProgram).isPresent()
                && (!before.resources().containsKey(name)
                        || after.resource(name).attempt() > before.resource(name).attempt());
    }

    /// A crash skips the stop actions, and their effects may survive a reboot. Only a guard's own report of its end
    /// proves that they have run.
    static Group ownerLost(Turn turn, Group group, TakeoverRules.Loss loss) {
        if (!Feature.ACTIVITY_PROBES.isIn(turn.state()) || (loss.proof() == Takeover.Proof.STOPPED && !loss.isBack())
                || group.probes().startHeld() || !ProbeResults.hasProbeProgram(group)) {
            return group;
        }
        var marked = group.withProbes(group.probes().withUncleanNode(loss.node()));
        turn.put(marked);
        return marked;
    }

    /// A node that has joined may have booted with a unit enabled or a disk in its fstab.
    static void joined(Turn turn, NodeName node) {
        if (turn.state().nodes().get(node).machine().probing()) {
            for (var group : turn.state().groups().values()) {
                if (group.desired() == Group.Desired.ONLINE && turn.state().nodes().get(node).mayHost(group.spec())
                        && group.spec().resources().stream().map(ProbeMethod::of).anyMatch(ProbeRules::startsAtBoot)) {
                    turn.put(group.withProbes(
                            group.probes().withoutFormerOwner(node).withRequests(List.of(node), turn.revision())));
                }
            }
        }
    }

    private static boolean startsAtBoot(ProbeMethod method) {
        return method == ProbeMethod.MOUNT || method == ProbeMethod.UNIT || method.runsProgram();
    }

    /// Holds the restarts that the command has ordered beside a known copy, and continues the starts that waited for a
    /// node which it has taken out of consideration.
    public static void settle(State before, Turn turn, Command command) {
        if (!Feature.ACTIVITY_PROBES.isIn(turn.state()) || !turn.changed()) {
            return;
        }
        for (var name : turn.state().groups().changedSince(before.groups())) {
            turn.state().group(name).filter(group -> !group.probes().findings().isEmpty())
                    .ifPresent(group -> before.group(name).ifPresent(earlier -> holdRestarts(turn, earlier, group)));
        }
        var affected = switch (command) {
            case Command.UpdateGroup update -> turn.state().group(update.group()).stream();
            case Command.NodeLost _,Command.ReportGuard _,Command.ConfirmDown _,Command.RemoveNode _ ->
                turn.state().groups().values().stream();
            case Command.ReportUnattended _ -> turn.state().groups().values().stream();
            // The guard of another machine ends the life of the node.
            case Command.GuardUp _ when Feature.RECENT_PROBES.isIn(turn.state()) ->
                turn.state().groups().values().stream();
            default -> Stream.<Group>empty();
        };
        affected.filter(group -> group.probes().holdsAny() || !group.probes().findings().isEmpty())
                .forEach(group -> resume(turn, turn.group(group.name())));
    }

    /// Covers every way to start a resource within an epoch: a restart, a retry, an operator's request, and the
    /// restart of something that it depends on. A start that is under way is left alone, because a probe program that
    /// reads shared state would interrupt it again and again.
    private static void holdRestarts(Turn turn, Group before, Group after) {
        if (after.probes().startHeld() || !after.ownership().equals(before.ownership())
                || !after.isToRun()) {
            return;
        }
        var ordered = new TreeSet<ResourceName>();
        after.resources().keySet().stream().filter(name -> awaitsStart(after, name) && (!awaitsStart(before, name)
                || after.resource(name).attempt() > before.resource(name).attempt())).forEach(ordered::add);
        var starting = MountOrder.dependencies(after.spec().resources()).lostWith(ordered);
        var held = new TreeSet<>(after.probes().heldResources());
        var reporters = new ArrayList<NodeName>();
        for (var node : standbys(turn, after)) {
            var blocking = after.probes().findingsOf(node).stream().filter(ProbeFinding::blocksStart)
                    .map(ProbeFinding::resource).toList();
            // A full list may omit the resource.
            var suspected = starting.stream()
                    .filter(name -> blocking.contains(name) || blocking.size() >= ProbeFinding.MAX_PER_NODE).toList();
            if (!suspected.isEmpty()) {
                held.addAll(suspected);
                reporters.add(node);
            }
        }
        if (!reporters.isEmpty()) {
            turn.put(after.withProbes(after.probes().withHeldResources(held).withRequests(reporters, turn.revision())));
        }
    }

    private static boolean awaitsStart(Group group, ResourceName name) {
        var resource = group.resources().get(name);
        return resource != null && resource.phase() != ResourceState.Phase.ONLINE && !resource.rests()
                && !group.kept().contains(name);
    }

    static void resume(Turn turn, Group group) {
        if (group.ownership() instanceof Ownership.Unowned) {
            WaitingGroups.place(turn, group);
            return;
        }
        var probes = group.probes();
        if (!probes.holdsAny() || !group.isToRun()
                || !ProbeResults.pending(turn.state(), group).isEmpty()) {
            return;
        }
        var blocking = ProbeResults.blocking(turn.state(), group).stream()
                .filter(report -> probes.holds(report.finding().resource())).toList();
        if (blocking.isEmpty()) {
            turn.put(group.withProbes(probes.withStartHeld(false)));
        } else if (probes.startHeld()) {
            // No node is eligible now, so the release that follows leaves the group blocked.
            turn.put(GroupRules.redirect(group, new Next.Assign(Optional.empty(), Optional.empty())));
        } else {
            Operations.fail(turn, group, MessageCode.START_BLOCKED.of(ProbeResults.describe(blocking)));
        }
    }

    private static boolean isProbed(Group group) {
        return group.spec().resources().stream().anyMatch(resource -> ProbeMethod.of(resource) != ProbeMethod.NONE);
    }

    private static List<NodeName> standbys(Turn turn, Group group) {
        var owner = group.ownerName();
        return ProbeResults.probers(turn.state(), group).stream().filter(node -> !owner.equals(Optional.of(node)))
                .toList();
    }
}
