package io.fci.core;

import io.fci.core.state.MembershipState;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The part of [Invariants] that concerns members and voters.
final class MembershipInvariants {
    private MembershipInvariants() {}

    static List<String> broken(State state) {
        var broken = new ArrayList<String>();
        var membership = state.membership();
        var configuration = membership.voters();
        var previous = configuration.previous();
        Invariants.require(broken, state.nodes().isEmpty() || !state.voters().isEmpty(), "no node votes");
        Invariants.require(broken,
                configuration.raftVersion() <= configuration.version() && configuration.version() <= state.revision(),
                "a voter version lies in the future");
        Invariants.require(broken, previous.isEmpty() || distance(previous, state.voters()) == 1,
                "the voters and the previous voters do not differ by one node");
        Invariants.require(broken, configuration.version() == 0 || previous.isEmpty() == state.isSettled(),
                "the previous voters are not kept exactly until the change has settled");
        Invariants.require(broken, state.nodes().keySet().containsAll(previous)
                && membership.wanted().stream().allMatch(wanted -> state.nodes().keySet().containsAll(wanted.target())),
                "a previous or wanted voter is not a member");
        Invariants.require(broken,
                membership.wanted().stream().allMatch(
                        wanted -> state.operation(wanted.operation()).filter(Operation::isRunning).isPresent()),
                "the wanted voters have no running operation");
        Invariants.require(broken, membership.tokens().size() <= MembershipState.MAX_TOKENS,
                "too many tokens are kept");
        Invariants.require(broken, !membership.changed() || state.notEnrolled().isEmpty(),
                "the members have changed, but a node that is not enrolled is up");
        state.nodes().values().forEach(node -> node(broken, state, node));
        return broken;
    }

    private static void node(List<String> broken, State state, Node node) {
        var name = node.name();
        Invariants.require(broken, !node.witness() || state.groups().countOwnedBy(name) == 0,
                "witness " + name + " owns a group");
        Invariants.require(broken, node.isUp() || (node.counts().isEmpty() && !node.leaseRevoked()),
                "node " + name + " is not up, but has the marks of a lease");
        Invariants.require(broken,
                node.voter() || node.raftId().isEmpty() || !state.membership().voters().raftFollows(),
                "non-voter " + name + " keeps a Raft ID");
        node.keys().ifPresent(keys -> Invariants.require(broken, !state.isRevoked(keys.tlsFingerprint())
                && state.nodeWithKey(keys.tlsFingerprint()).stream().allMatch(node::equals),
                "the key of node " + name + " is revoked or shared"));
    }

    static List<String> broken(State before, State after) {
        var broken = new ArrayList<String>();
        if (!before.nodes().isEmpty() && !before.voters().equals(after.voters())) {
            Invariants.require(broken, distance(before.voters(), after.voters()) == 1,
                    "one command changed several votes");
            Invariants.require(broken, after.voterVersion() == after.revision(),
                    "the voters changed without a new version");
            Invariants.require(broken,
                    before.isSettled() || after.voters().equals(before.membership().voters().previous()),
                    "the voters changed before the last change had settled");
        }
        Invariants.require(broken,
                after.revision() > before.revision() || before.membership().equals(after.membership()),
                "the membership changed without a new revision");
        return broken;
    }

    private static long distance(Set<NodeName> one, Set<NodeName> other) {
        return Stream.concat(one.stream(), other.stream()).filter(node -> one.contains(node) != other.contains(node))
                .count();
    }
}
