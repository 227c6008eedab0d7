package io.fci.core.placement;

import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.MountOrder;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ProbeMethod;
import io.fci.core.state.ProbeState;
import io.fci.core.state.Readiness;
import io.fci.core.state.Replicated;
import io.fci.core.state.Reservation;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Evaluates the probe results of a group. Only possible and former owners that are up count.
public final class ProbeResults {
    private ProbeResults() {}

    /// A finding and the node that reported it.
    public record Report(NodeName node, ProbeFinding finding) {
        public Message message() {
            return MessageCode.NODE_IS.of(node, finding.message());
        }
    }

    /// The nodes whose results a start depends on.
    public static List<NodeName> probers(State state, Group group) {
        return state.nodes().values().stream()
                .filter(node -> node.isUp() && node.machine().probing()
                        && (node.mayHost(group.spec()) || group.probes().formerOwners().contains(node.name())))
                .map(Node::name).toList();
    }

    /// The nodes that owe a result. A node that is known not to report is treated like one that is down.
    public static List<NodeName> pending(State state, Group group) {
        var requests = group.probes().requests();
        return requests.isEmpty()
                ? List.of()
                : probers(state, group).stream().filter(requests::containsKey)
                        .filter(node -> state.nodes().get(node).reports()).toList();
    }

    /// Empty for a group that should be offline: no node probes it, so its findings would never be cleared.
    public static List<Report> all(State state, Group group) {
        return group.probes().findings().isEmpty() || group.desired() == Group.Desired.OFFLINE
                ? List.of()
                : probers(state, group).stream().flatMap(node -> group.probes().findingsOf(node).stream()
                        .map(finding -> new Report(node, finding))).toList();
    }

    public static List<Report> blocking(State state, Group group) {
        return all(state, group).stream().filter(report -> report.finding().blocksStart()).toList();
    }

    /// Why no node is eligible. A finding that is left out here still holds the start after the assignment.
    public static Optional<Message> obstacle(State state, Group group) {
        if (all(state, group).isEmpty()) {
            return Optional.empty();
        }
        var confirmed = blocking(state, group).stream().filter(report -> isConfirmed(state, group, report)).toList();
        return confirmed.isEmpty() ? Optional.empty() : Optional.of(describe(confirmed));
    }

    public static Message describe(List<Report> reports) {
        return MessageCode.CLAUSES.join(reports.stream().limit(ProbeFinding.MAX_PER_NODE).map(
                Report::message).toList());
    }

    /// Why the owner has not started something yet; empty if nothing is held.
    public static Optional<Message> hold(State state, Group group) {
        if (!group.probes().holdsAny() || group.owner().isEmpty()) {
            return Reservation.awaited(state, group);
        }
        var pending = pending(state, group);
        return pending.isEmpty()
                ? Optional.of(blocking(state, group)).filter(reports -> !reports.isEmpty())
                        .map(reports -> MessageCode.START_BLOCKED.of(describe(reports)))
                : Optional.of(MessageCode.START_AWAITS_PROBES.of(Verdicts.join(pending)));
    }

    /// A program that reads shared state sees the owner's instance from every standby. That must not prevent a move,
    /// so its finding counts only when FCI runs nothing, or when another standby disagrees.
    private static boolean isConfirmed(State state, Group group, Report report) {
        var probes = group.probes();
        var resource = report.finding().resource();
        if (pending(state, group).contains(report.node())) {
            return false;
        }
        if (group.ownership() instanceof Ownership.Unowned || probes.holds(resource)
                || !runsProgram(group, resource)) {
            return true;
        }
        return group.owner().filter(owner -> owner.intent() instanceof Ownership.Intent.Run)
                .filter(owner -> report.finding().kind() == ProbeFinding.Kind.UNKNOWN || probers(state, group).stream()
                        .filter(node -> !node.equals(owner.node()) && !probes.requests().containsKey(node))
                        .anyMatch(node -> probes.findingsOf(node).isEmpty()))
                .isPresent();
    }

    /// The resources that a lost owner still has from its time as owner, dependents first. Their stop action is still owed.
    public static List<ResourceSpec> leftovers(State state, Group group, NodeName node) {
        if (!group.probes().uncleanNodes().contains(node)) {
            return List.of();
        }
        var active = group.probes().findingsOf(node).stream()
                .filter(finding -> finding.kind() == ProbeFinding.Kind.ACTIVE && runsProgram(group, finding.resource())
                        && isConfirmed(state, group, new Report(node, finding)))
                .map(ProbeFinding::resource)
                // A standby that cannot run the agent finds nothing, which does not show that the activity is local.
                .filter(name -> group.owner().isEmpty() || group.probes().holds(name)
                        || probers(state, group).stream().allMatch(other -> group.lacksOf(other).isEmpty()))
                .toList();
        return MountOrder.dependencies(group.spec().resources()).startOrder().reversed().stream()
                .filter(active::contains).map(name -> group.spec().resource(name).orElseThrow()).toList();
    }

    public static boolean runsProgram(Group group, ResourceName resource) {
        return group.spec().resource(resource).map(ProbeMethod::of).filter(ProbeMethod::runsProgram).isPresent();
    }

    public static boolean isProbedProgram(ResourceSpec spec) {
        return spec.kind() instanceof ResourceKind.Program && ProbeMethod.of(spec) != ProbeMethod.NONE;
    }

    public static boolean hasProbeProgram(Group group) {
        return group.spec().resources().stream().map(ProbeMethod::of).anyMatch(ProbeMethod::runsProgram);
    }

    /// False if all probes of the node fail already, because a start would only wait for their timeouts.
    public static boolean canRecheck(State state, Group group, NodeName node) {
        var failed = group.probes().findingsOf(node).stream()
                .filter(finding -> finding.kind() == ProbeFinding.Kind.PROBE_FAILED).map(ProbeFinding::resource)
                .toList();
        return state.nodes().get(node).reports() && group.spec().resources().stream()
                .anyMatch(spec -> ProbeMethod.of(spec) != ProbeMethod.NONE && !failed.contains(spec.name()));
    }

    /// Such a group may have a stray process at any time, and a probe of it takes only milliseconds.
    public static boolean hasProcessAndOnlyQuickProbes(Group group) {
        var methods = group.spec().resources().stream().map(ProbeMethod::of).toList();
        return methods.contains(ProbeMethod.PROCESS) && methods.stream().allMatch(ProbeMethod::isQuick);
    }

    /// Whether FCI itself may have started the resource on that node, so that activity there is expected.
    public static boolean isManagedOn(Group group, ResourceName resource, NodeName node) {
        return group.isOwnedBy(node) && !group.probes().holds(resource);
    }

    /// Whether the node runs the process as it is specified, so that its command line identifies other copies. A pid file
    /// does that better.
    public static boolean learnsCommand(Group group, ResourceName resource, NodeName node) {
        return isManagedOn(group, resource, node) && !group.former().containsKey(resource)
                && group.spec().resource(resource).filter(spec -> ProbeMethod.of(spec) == ProbeMethod.PROCESS
                        && !(((ResourceKind.Process) spec.kind()).readiness() instanceof Readiness.Forked(var pidFile)
                                && pidFile.isPresent()))
                        .isPresent()
                && group.resource(resource).phase() == ResourceState.Phase.ONLINE;
    }

    /// Whether the node manages the process as it is specified, and so looks for a second copy beside its own.
    public static boolean isWatchedOn(Group group, ResourceName resource, NodeName node) {
        return isManagedOn(group, resource, node) && !group.former().containsKey(resource)
                && group.spec().resource(resource).filter(spec -> ProbeMethod.of(spec) == ProbeMethod.PROCESS
                        && ((ResourceKind.Process) spec.kind()).command().indexOf(Replicated.PROGRAM) != 0).isPresent();
    }

    public static boolean isActiveOn(Group group, ResourceName resource, NodeName node) {
        return group.probes().findingsOf(node).stream()
                .anyMatch(finding -> finding.kind() == ProbeFinding.Kind.ACTIVE && finding.resource().equals(resource));
    }

    public static boolean learnsListeners(Group group, ResourceName resource, NodeName node) {
        return isWatchedOn(group, resource, node) && group.resource(resource).phase() == ResourceState.Phase.ONLINE;
    }

    /// Whether a probe would probably miss a second copy of a process, although the user has not turned it off.
    public static boolean isUnrecognisable(Group group, ResourceSpec resource) {
        return resource.probe() == ProbeMethod.Setting.AUTOMATIC
                && resource.kind() instanceof ResourceKind.Process process && (process.outlivesProcesses()
                        || group.probes().fingerprintsOf(resource.name()).size() >= ProbeState.MAX_FINGERPRINTS);
    }

    /// The findings that the state stores when a node reports `found`. Those that keep a start held are dropped last.
    public static List<ProbeFinding> toStore(State state, Group group, NodeName node, List<ProbeFinding> found) {
        var order = Comparator
                .comparing(
                        (ProbeFinding finding) -> !(finding.blocksStart() && group.probes().holds(finding.resource())))
                .thenComparing(ProbeFinding::kind);
        return found.stream().filter(finding -> group.resources().containsKey(finding.resource()))
                .filter(finding -> isManagedOn(group, finding.resource(),
                        node) == (finding.kind() == ProbeFinding.Kind.UNCONTAINED)
                        || (finding.kind() == ProbeFinding.Kind.ACTIVE && Feature.LISTENER_FINGERPRINTS.isIn(state)
                                && isWatchedOn(group, finding.resource(), node)))
                .map(finding -> classify(state, group, node, finding)).sorted(order)
                .limit(ProbeFinding.MAX_PER_NODE).toList();
    }

    private static ProbeFinding classify(State state, Group group, NodeName node, ProbeFinding finding) {
        var previous = group.probes().findingsOf(node).stream()
                .filter(each -> each.resource().equals(finding.resource())).findFirst();
        // A former owner has verified its own stop. Its probe often fails for the reason for which the group left it.
        boolean unproven = previous.map(ProbeFinding::blocksStart).orElse(group.meta().strict()
                && group.probes().requests().containsKey(node) && !group.probes().formerOwners().contains(node)
                && !group.probes().rechecks().contains(node));
        var kind = finding.kind() == ProbeFinding.Kind.UNKNOWN && !unproven
                ? ProbeFinding.Kind.PROBE_FAILED
                : finding.kind();
        return previous.filter(each -> each.kind() == kind && !Feature.CURRENT_FINDINGS.isIn(state))
                .orElseGet(() -> ProbeFinding.of(finding.resource(), kind, finding.message()));
    }
}
