package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.command.RecoveryDecision;
import io.fci.core.state.Conditions;
import io.fci.core.state.Drain;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Life;
import io.fci.core.state.MembershipState;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.State;
import io.fci.core.state.SuspensionState;
import io.fci.core.state.SuspensionTerms;
import io.fci.core.state.Takeover;
import io.fci.core.state.UnexaminedAgents;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Turns the last known state of a cluster into the first state of a new log. The configuration stays; incarnations,
/// ownerships and running operations end.
public final class RecoveryRules {
    /// A node that has not applied an entry by then is reported as one that does not follow the log.
    private static final long MAX_LAG_MILLIS = 60_000;
    /// The limit counts from the expiry of a lease, and no profile has a longer one.
    private static final long MAX_LEASE_MILLIS = 10_000;

    private RecoveryRules() {}

    public static State recover(State before, RecoveryDecision recovery) {
        if (before.clusterId().isEmpty() || recovery.revision() <= before.revision()) {
            throw new IllegalArgumentException("a recovery needs an initialised state below its own revision");
        }
        var turn = new Turn(before, recovery.revision(), before.clusterTime(), recovery.wallMillis(), "");
        // Earlier releases cannot join an era, so no member can hold the level back.
        if (before.featureLevel() < Feature.NEWEST) {
            LevelRules.raise(turn, new Command.RaiseLevel(Feature.NEWEST));
        }
        turn.event(Severity.CRITICAL, EventCode.CLUSTER_RECOVERED, "cluster", Optional.of(recovery.node()),
                MessageCode.CLUSTER_RECOVERED.of(recovery.node(),
                        (recovery.fromBackup() ? MessageCode.FROM_BACKUP : MessageCode.FROM_LOG).of(),
                        before.revision(),
                        MessageCode.ITEMS.join(recovery.members().stream().map(member -> member.name()).toList()),
                        recovery.declaredOff().isEmpty() ? "none" : MessageCode.ITEMS.join(recovery.declaredOff())),
                OptionalLong.empty(), "source", recovery.fromBackup() ? "backup" : "log", "source_revision",
                Long.toString(before.revision()));
        holdStarts(turn, before);
        for (long id : before.operations().keySet()) {
            Operations.end(turn, OptionalLong.of(id),
                    new Operation.Progress.Failed(MessageCode.ENDED_BY_RECOVERY.of()));
        }
        turn.state().nodes().values().forEach(node -> turn.put(ended(turn, node)));
        recovery.members().forEach(member -> admit(turn, member));
        recovery.enrolment().ifPresent(enrolment -> enrol(turn, enrolment));
        revokeDroppedKeys(turn, before);
        // Members that a node file lists must be able to come up without being enrolled.
        boolean managed = recovery.members().stream()
                .allMatch(member -> turn.state().nodes().get(member.name()).isEnrolled());
        turn.put(managed ? MembershipState.INITIAL.asChanged() : MembershipState.INITIAL);
        var hosts = before.nodes().values().stream().filter(node -> !node.witness()).map(Node::name).toList();
        before.groups().values().stream().map(group -> CopyRules.recovered(turn, group))
                .forEach(group -> release(turn, group.lastOwner()
                        .filter(recovery.declaredOff()::contains).map(node -> OutsideServices.machineDown(group, node))
                        .orElse(group), hosts));
        ChildRules.recovered(turn, before);
        // Only now do the explanations see that no other group has an owner.
        WaitingGroups.place(turn);
        turn.events().replaceAll(event -> event.withAuthor("fci recover"));
        return turn.state().with(turn.events());
    }

    /// A suspended node of the former cluster resumes if its acceptors return within its limit. Cluster time does not
    /// count until the recovered cluster has a leader.
    private static void holdStarts(Turn turn, State before) {
        // The former cluster may have reached a level with unlimited copies since the source was saved.
        boolean replicated = before.groups().parents().anyMatch(group -> group.spec().role().isPresent());
        long limit = Math.max(longestHeldLimit(before), replicated ? SuspensionTerms.COPY_MILLIS : 0);
        long millis = Math.max(limit == 0 ? 0 : MAX_LEASE_MILLIS + limit,
                before.suspensions().startsFrom() - turn.now());
        if (millis > 0) {
            turn.put(turn.state().suspensions().withStartsFrom(turn.now() + millis));
            turn.clusterEvent(Severity.WARNING, EventCode.STARTS_HELD, MessageCode.STARTS_HELD.of(millis),
                    "duration_ms", Long.toString(millis));
        }
    }

    /// The longest limit that some guard may still apply.
    private static long longestHeldLimit(State state) {
        boolean behind = state.nodes().values().stream().anyMatch(node -> node.isUp() && !node.reports());
        return Math.max(SuspensionTerms.longestLimitMillis(state), state.suspensions().lowered()
                .filter(lowered -> behind || state.clusterTime() < lowered.at() + lowered.millis() + MAX_LAG_MILLIS)
                .map(SuspensionState.LoweredLimit::millis).orElse(0L));
    }

    /// Runs after every command. A guard keeps the earlier limit until its daemon has applied the change.
    public static void rememberLoweredLimit(State before, Turn turn) {
        if (SuspensionTerms.longestLimitMillis(turn.state()) < SuspensionTerms.longestLimitMillis(before)) {
            turn.put(turn.state().suspensions()
                    .withLowered(new SuspensionState.LoweredLimit(longestHeldLimit(before), turn.now())));
        }
    }

    /// A former member that is not admitted again stays as a non-voter, so that it can be fenced or confirmed to be down,
    /// and so that placement and fencing settings keep their meaning until the operator removes it.
    ///
    /// The revision of the recovery stands for all incarnations that the node may have had in the lost history.
    private static Node ended(Turn turn, Node node) {
        var lease = new Node.Lease(new Life.Down(turn.revision(), MessageCode.ABSENT_SINCE_RECOVERY.of()),
                turn.moment(), Optional.of(new Node.Acceptor("", turn.revision())), Optional.empty(), List.of());
        var pause = node.pauseState().draining()
                .map(drain -> node.withPauseState(node.pauseState().paused().orElseThrow()
                        .withDrain(drain.ended(Drain.Status.DONE, Optional.empty()))))
                .orElse(node);
        return new Node(node.membership().withVote(false, OptionalLong.empty()), lease, node.machine(),
                new Node.Health(List.of(), Optional.empty(), Conditions.NONE), node.fencing().withJob(Optional.empty()),
                pause.administration());
    }

    private static void admit(Turn turn, Command.ClusterInit.Member member) {
        var membership = new Node.Membership(member.name(), member.addresses(), member.voter());
        turn.put(turn.state().node(member.name())
                .map(node -> node.withMembership(node.membership().withVote(member.voter(), membership.raftSince())
                        .withIdentity(Optional.empty(), member.addresses(), Optional.empty())))
                .orElseGet(() -> Node.configured(membership, turn.moment())));
    }

    private static void enrol(Turn turn, Command.EnrolNode enrolment) {
        var node = turn.state().node(enrolment.node())
                .orElseThrow(() -> new IllegalArgumentException("node " + enrolment.node() + " is not a member"));
        var key = enrolment.keys().tlsFingerprint();
        if (turn.state().isRevoked(key) || turn.state().nodes().values().stream()
                .anyMatch(other -> other.keys().filter(enrolment.keys()::sharesKeyWith).isPresent())) {
            throw new IllegalArgumentException(
                    "a key of node " + node.name() + " was revoked or belongs to another node; use a new key");
        }
        turn.put(node.withMembership(node.membership().withIdentity(Optional.of(enrolment.keys()),
                enrolment.addresses(), enrolment.secondAddresses())));
    }

    /// The lost machine still has the key that a new machine replaces. A full list must not prevent a recovery.
    private static void revokeDroppedKeys(Turn turn, State before) {
        for (var node : before.nodes().values()) {
            if (turn.state().nodes().get(node.name()).isEnrolled()) {
                EnrolmentRules.revocation(turn, node)
                        .filter(entry -> turn.state().nodeWithKey(entry.fingerprint()).isEmpty())
                        .ifPresent(entry -> turn.put(turn.state().access().with(entry)));
            }
        }
    }

    /// The lost history may have started the group, moved it or changed its possible owners, so even an offline group
    /// waits for all hosts. No fencing job begins: it would power off the members that are about to rejoin.
    private static void release(Turn turn, Group before, List<NodeName> hosts) {
        var group = Assignment.fresh(turn, before).withProbes(before.owner()
                .map(owner -> ProbeRules.ownerLost(turn, before, new TakeoverRules.Loss(owner.node(),
                        owner.incarnation(), Takeover.Proof.LEASE_OVER, MessageCode.ABSENT_SINCE_RECOVERY.of(), 0,
                        false)))
                .orElse(before).probes().withStartHeld(false));
        boolean online = group.desired() == Group.Desired.ONLINE;
        var next = online
                ? new Next.Assign(Optional.empty(), Optional.empty())
                : isBeingDeleted(before) ? new Next.Delete() : new Next.GoOffline();
        var present = UnexaminedAgents.takeover(turn.state(), group);
        var takeover = group.waiting().map(Ownership.Waiting::takeover)
                .filter(earlier -> earlier.compareTo(present) > 0).orElse(present);
        if (takeover != Takeover.LEASE) {
            var waiting = OutsideServices.await(group,
                    new Ownership.Waiting(hosts.getFirst(), turn.revision(), takeover, next,
                            turn.now(), turn.wall(), hosts));
            // As in any start from offline, the operation makes the start wait for probes.
            turn.put(online
                    ? Operations.begin(turn, waiting, Operation.Kind.ONLINE, Operation.Cause.INITIAL_PLACEMENT,
                            MessageCode.STARTS_AFTER_RECOVERY.of(group.name()))
                    : waiting);
            turn.event(Severity.WARNING, EventCode.GROUP_WAITING, turn.group(group.name()), Optional.empty(),
                    MessageCode.WAITS_AFTER_RECOVERY.of(group.name(), MessageCode.ITEMS.join(hosts)));
        } else if (next instanceof Next.Delete && !group.spec().hasChildren()) {
            Assignment.delete(turn, group);
        } else {
            turn.put(online
                    ? OutsideServices.free(group)
                    : group.withOwnership(new Ownership.Unowned(Optional.empty())));
        }
    }

    static boolean isBeingDeleted(Group group) {
        return group.ownership().afterwards().filter(Next.Delete.class::isInstance).isPresent();
    }
}
