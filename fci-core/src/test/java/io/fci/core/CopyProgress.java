package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyGoals;
import io.fci.core.replication.SetChoice;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyReport.Phase;
import io.fci.core.state.Dependencies;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.Replication;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// What healthy nodes report next about a group and its copies. Unlike `ObedientCopies`, they also adopt and clone.
final class CopyProgress {
    private CopyProgress() {}

    /// Any of these may come first. Empty once the group has settled.
    static List<Command> due(State state, Group group) {
        // Arbitrary but stable, so that another copy is ahead in each term.
        return due(state, group,
                node -> Math.floorMod(node.value().hashCode() + group.replication().term().number(), 3));
    }

    /// @param offsets what each copy offers
    static List<Command> due(State state, Group group, ToLongFunction<NodeName> offsets) {
        var due = new ArrayList<Command>();
        for (var child : ChildGroups.of(state, group)) {
            ofOwner(state, child).or(() -> ofCopy(state, group, child, offsets)).ifPresent(due::add);
        }
        ofSet(state, group).or(() -> ofOwner(state, group)).ifPresent(due::add);
        return due;
    }

    private static Optional<Command> ofOwner(State state, Group group) {
        var probing = group.probes().requests().keySet().stream().flatMap(name -> state.node(name).stream())
                .filter(Node::isUp).findFirst();
        return probing.<Command>map(node -> new Command.ReportProbes(node.name(), node.life().last(),
                Optional.of(new Command.ProbeResult(group.name(), state.revision(), List.of()))))
                .or(() -> group.owner().flatMap(owner -> ofResources(group, owner)));
    }

    private static Optional<Command> ofResources(Group group, Ownership.Owned owner) {
        var order = Dependencies.of(group.spec().resources()).startOrder();
        if (owner.intent() instanceof Ownership.Intent.Stop) {
            return Optional.of(new Command.Released(owner.node(), owner.incarnation(), group.name(), owner.epoch(),
                    order.reversed().stream().filter(name -> isOnline(group, name))
                            .map(name -> new Command.StoppedResource(name, group.resource(name).attempt(), 1))
                            .toList()));
        }
        return order.stream().filter(name -> !isOnline(group, name)).findFirst()
                .filter(name -> !group.resource(name).rests())
                .map(name -> ofResource(group, name, new Command.Report.Online()));
    }

    private static boolean isOnline(Group group, ResourceName name) {
        return group.resource(name).phase() == ResourceState.Phase.ONLINE;
    }

    static Command ofResource(Group group, ResourceName name, Command.Report report) {
        var owner = group.owner().orElseThrow();
        return new Command.ReportResource(owner.node(), owner.incarnation(), group.name(), owner.epoch(), name,
                group.resource(name).attempt(), report, 1);
    }

    private static Optional<Command> ofCopy(State state, Group group, Group child, ToLongFunction<NodeName> offsets) {
        if (group.spec().role().isEmpty() || child.owner().isEmpty()
                || !isOnline(child, child.resources().firstKey())) {
            return Optional.empty();
        }
        var node = ChildGroups.nodeOf(child);
        var goal = CopyGoals.of(state, group, node, CopyGoals.RoleStep.STARTED);
        boolean follows = goal.task() instanceof CopyGoal.Follow;
        boolean adopts = !group.replication().isAdopted() && CopyStates.policy(group).dataFrom().equals(node);
        var dataId = dataId(group, node);
        var phase = goal.task() instanceof CopyGoal.Lead ? Phase.PRIMARY : Phase.STANDBY;
        if (dataId.isEmpty() && (adopts || (follows && CopyStates.isIn(state, group, node, Phase.CLONING)))) {
            dataId = node.value() + state.revision();
        } else if (dataId.isEmpty() || (follows && dataId.equals(goal.discard()))) {
            dataId = "";
            phase = follows ? Phase.CLONING : Phase.EMPTY;
        }
        long offset = offsets.applyAsLong(node);
        var persistence = group.replication().copy(node).report().flatMap(last -> last.details().facts().persistence());
        var next = report(group, child, phase, dataId,
                phase == Phase.STANDBY && !follows ? Optional.of(offset) : Optional.empty(),
                CopyReport.Details.NONE.with(CopyFacts.NONE.withPersistence(persistence)));
        return CopyStates.report(state, group, node).equals(Optional.of(next.report()))
                ? Optional.empty()
                : Optional.of(next);
    }

    private static Optional<Command> ofSet(State state, Group group) {
        var owner = group.owner().filter(each -> each.intent() instanceof Ownership.Intent.Run);
        if (group.spec().role().isEmpty() || owner.isEmpty()) {
            return Optional.empty();
        }
        var replication = group.replication();
        var members = SetChoice.of(state, group, _ -> false, _ -> true);
        if (!replication.isPromoted() || !members.equals(replication.members())) {
            return Optional.of(new Command.SetCopies(group.name(), owner.get().node(), replication.version(),
                    fork(group), members, false));
        }
        if (CopyStates.keepsLastWrites(state, group)) {
            return replication.copies().keySet().stream()
                    .filter(node -> CopyStates.isCurrentStandby(state, group, node)
                            && !replication.copy(node).standing().isIntact() && !dataId(group, node).isEmpty())
                    .findFirst().map(node -> new Command.SetMember(group.name(), node, replication.version(),
                            replication.copy(node).report().map(CopyReport::run)));
        }
        return members.keySet().stream()
                .filter(node -> !replication.copy(node).isInSync() && CopyStates.absence(state, group, node).isEmpty())
                .findFirst().map(node -> new Command.ConfirmCopy(group.name(), node, replication.version()));
    }

    /// @param offset that the copy offers in the present term
    static Command.ReportCopy report(Group group, Group child, Phase phase, String dataId, Optional<Long> offset,
            CopyReport.Details details) {
        long epoch = child.owner().orElseThrow().epoch();
        int attempt = child.resource(child.resources().firstKey()).attempt();
        long term = group.replication().term().number();
        var offer = offset.map(each -> new CopyReport.Offer(new CopyPosition(term, each), term));
        var run = epoch + "." + attempt;
        boolean retired = group.owner().isEmpty() && !group.replication().isPromoted()
                && run.equals(group.replication().term().run());
        return new Command.ReportCopy(group.name(), ChildGroups.nodeOf(child),
                new CopyReport(epoch, attempt, retired ? run + ".next" : run, phase, dataId, offer, details),
                new Replication.Secret("secret"));
    }

    static Command set(Group group, long version, boolean reconfirm, List<NodeName> nodes) {
        var members = new TreeMap<NodeName, String>();
        nodes.forEach(node -> members.put(node, dataId(group, node)));
        return new Command.SetCopies(group.name(), group.owner().orElseThrow().node(), version, fork(group), members,
                reconfirm);
    }

    static Command prepared(Group group) {
        var owner = group.owner().orElseThrow();
        return new Command.PrimaryPrepared(group.name(), owner.node(), owner.epoch());
    }

    /// As last reported; empty without data.
    static String dataId(Group group, NodeName node) {
        return group.replication().copy(node).report().map(CopyReport::dataId).orElse("");
    }

    private static CopyPosition fork(Group group) {
        return new CopyPosition(group.replication().term().number() - 1, 0);
    }
}
