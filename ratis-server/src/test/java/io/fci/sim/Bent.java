package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Copy;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyStanding;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Owned;
import io.fci.core.state.Replication;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What a log that leaves a rule of its own undone reads in a command: what would be accepted.
record Bent(Set<Rule> broken) {
    Proposal of(State state, Proposal proposal) {
        return broken.isEmpty()
                ? proposal
                : new Proposal(proposal.request(), proposal.principal(), command(state, proposal.command()));
    }

    private Command command(State state, Command command) {
        return switch (command) {
            case Command.GuardUp up when broken.contains(Rule.A_NEW_LIFE_NAMES_THE_LAST) ->
                new Command.GuardUp(up.node(), up.guardUuid(), last(state, up.node()), up.profile(), up.concerns(),
                        up.networks(), up.tunnels(), Optional.empty(), up.endedMillis());
            case Command.NodeLost lost when broken.contains(Rule.A_LOSS_NAMES_THE_INCARNATION) ->
                new Command.NodeLost(lost.node(), last(state, lost.node()), lost.evidence());
            case Command.Released r when broken.contains(Rule.A_RELEASE_NAMES_ITS_EPOCH) ->
                state.group(r.group()).map(g -> g.ownership()).filter(Owned.class::isInstance).map(Owned.class::cast)
                        .filter(owned -> owned.node().equals(r.node()))
                        .<Command>map(owned -> new Command.Released(r.node(), owned.incarnation(), r.group(),
                                owned.epoch(), List.of(), r.byGuard()))
                        .orElse(r);
            case Command.ConfirmCopy c when broken.contains(Rule.R4_A_CONFIRMATION_NAMES_ITS_VERSION) ->
                new Command.ConfirmCopy(c.group(), c.node(), replication(state).version());
            case Command.SetCopies c when broken.contains(Rule.R3_A_CHANGE_NAMES_ITS_VERSION) ->
                new Command.SetCopies(c.group(), c.node(), replication(state).version(), c.fork(), c.members(),
                        c.reconfirm());
            case Command.SetCopies c when broken.contains(Rule.R8_A_NEW_ID_REPLACES_THE_OLD_ONE)
                    && replacesId(state, c) ->
                new Command.SetCopies(c.group(), c.node(), 0, c.fork(), c.members(), c.reconfirm());
            case Command.SetMember c when broken.contains(Rule.C2_A_LAGGING_STANDBY_IS_DROPPED) && c.run().isEmpty() ->
                new Command.SetMember(c.group(), c.node(), 0, c.run());
            case Command.AcceptDataLoss c when broken.contains(Rule.C7_AN_OVERRIDE_ENDS_THE_WAIT) ->
                new Command.BringOnline(c.group(), Optional.of(c.node()), c.generation());
            default -> command;
        };
    }

    /// The state to which it applies a command.
    State of(State state) {
        if (!broken.contains(Rule.R2_A_JOINING_COPY_IS_NOT_CHOSEN)) {
            return state;
        }
        return state.group(Database.GROUP).filter(group -> group.owner().isEmpty()).map(group -> {
            var next = group.replication();
            for (var node : next.members().keySet()) {
                next = next.with(node, next.copy(node).as(Copy.Membership.IN_SYNC, next.copy(node).dataId()));
            }
            return next.equals(group.replication())
                    ? state
                    : state.withGroups(state.groups().with(group.withReplication(next)));
        }).orElse(state);
    }

    /// The state that it keeps after a command. Only a changed group is altered, or the invariants would notice.
    State result(State before, State after) {
        return after.group(Database.GROUP)
                .filter(group -> !broken.isEmpty() && group.versions().modRevision() > before.revision())
                .map(group -> {
                    var next = group.replication();
                    for (var node : next.copies().keySet()) {
                        next = next.with(node, copy(group, after.nodes().get(node)));
                    }
                    if (broken.contains(Rule.C3_A_SUCCESSOR_HAS_THE_FINAL_POSITION)) {
                        next = next.withTerm(next.term().withEnd(Optional.empty()));
                    }
                    if (broken.contains(Rule.R10_A_REVERTED_COPY_IS_NOT_PROMOTED)) {
                        next = next.withAcknowledged(Optional.empty());
                    }
                    return after.withGroups(after.groups().with(group.withReplication(next)));
                }).orElse(after);
    }

    private Copy copy(Group group, Node node) {
        var copy = group.replication().copy(node.name());
        var standing = copy.standing();
        if (broken.contains(Rule.C2_A_RESTARTED_COPY_IS_NOT_INTACT) && standing.level() == CopyStanding.Level.MEMBER) {
            return copy.with(standing.at(CopyStanding.Level.INTACT));
        }
        if (broken.contains(Rule.C4_RUNNING_STANDBYS_ARE_AWAITED) && group.owner().isEmpty() && node.isUp() && copy
                .report().filter(report -> report.phase() == CopyReport.Phase.STANDBY && report.offer().isEmpty())
                .isPresent()) {
            return copy.with(standing.at(CopyStanding.Level.EMPTY));
        }
        if (broken.contains(Rule.C4_A_PASSED_OVER_COPY_IS_KEPT) && group.owner().isPresent() && copy.isKept()) {
            return copy.as(Copy.Membership.NONE, "");
        }
        return broken.contains(Rule.C5_PERSISTENT_MEMBERS_ARE_AWAITED) && !node.isUp()
                ? copy.with(standing.at(CopyStanding.Level.BEHIND))
                : copy;
    }

    private static Replication replication(State state) {
        return state.group(Database.GROUP).orElseThrow().replication();
    }

    private static boolean replacesId(State state, Command.SetCopies change) {
        return replication(state).members().entrySet().stream()
                .anyMatch(old -> !change.members().getOrDefault(old.getKey(), old.getValue()).equals(old.getValue()));
    }

    private static long last(State state, NodeName node) {
        return state.node(node).map(n -> n.life().last()).orElse(0L);
    }
}
