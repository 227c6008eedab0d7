package io.fci.core.rules;

import io.fci.core.placement.RollingUpdate;
import io.fci.core.placement.Verdicts;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import io.fci.core.status.CopyFaults;
import io.fci.core.status.CopyStates;
import io.fci.core.status.GroupStates;
import io.fci.core.status.Times;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The operation of an update that restarts the copies of replicated data. It only observes the [RollingUpdate], so it
/// blocks no other operation of the group.
public final class RolloutRules {
    private RolloutRules() {}

    static void begin(Turn turn, Group parent, Operation.Cause cause, Message why) {
        long id = turn.nextOperation();
        var initiator = AuthorRules.initiator(turn, parent, cause);
        Operations.end(turn, parent.replication().rollout(), new Operation.Progress.Superseded(id));
        turn.put(new Operation(id, Operation.Kind.RESTART, new Operation.About.OfGroup(parent.name()),
                new Operation.Trigger(initiator, cause, turn.stored(why)),
                Operation.Route.NONE, Operation.Course.begun(turn.moment(), OptionalLong.empty())));
        turn.put(parent.withReplication(parent.replication().withRollout(OptionalLong.of(id))));
    }

    static void settle(Turn turn, Group parent) {
        var state = turn.state();
        if (Operations.running(turn, parent.replication().rollout()).isEmpty()) {
            if (parent.replication().rollout().isPresent() && parent.owner().isPresent() && isComplete(state, parent)) {
                turn.put(parent.withReplication(parent.replication().withRollout(OptionalLong.empty())));
            }
            return;
        }
        var failure = parent.desired() == Group.Desired.OFFLINE
                ? Optional.of(MessageCode.TAKEN_OFFLINE.of(parent.name()))
                : failure(state, parent).or(() -> stall(turn, parent));
        if (failure.isPresent()) {
            fail(turn, parent, failure.get());
        } else if (isComplete(state, parent) && Operations.running(turn, parent).isEmpty()) {
            if (parent.owner().isPresent()) {
                if (!RollingRestarts.beginSecondRound(turn, parent)) {
                    end(turn, parent, new Operation.Progress.Succeeded());
                }
            } else {
                fail(turn, parent, Verdicts.idle(state, parent));
            }
        }
    }

    static void fail(Turn turn, Group parent, Message why) {
        end(turn, parent, new Operation.Progress.Failed(why));
    }

    /// Unlike an update, a restart does not continue after its operation: no operator would expect that switchover.
    private static void end(Turn turn, Group parent, Operation.Progress result) {
        Operations.end(turn, parent.replication().rollout(), result);
        turn.state().group(parent.name()).filter(group -> group.replication().restart().isPresent())
                .ifPresent(group -> turn.put(group.withReplication(group.replication().withRestart(Optional.empty()))));
    }

    private static boolean isComplete(State state, Group parent) {
        return RollingUpdate.awaited(state, parent).allMatch(
                child -> !RollingUpdate.isOutdated(parent, child) && RollingUpdate.isReady(state, parent, child));
    }

    /// Why copies that run hold the rollout up. It still continues if that ends.
    private static Optional<Message> stall(Turn turn, Group parent) {
        var state = turn.state();
        for (var child : RollingUpdate.awaited(state, parent).toList()) {
            var node = ChildGroups.nodeOf(child);
            if (RollingUpdate.isOutdated(parent, child)) {
                if (isOnlyOneLeft(state, parent, child) && RollingUpdate.wouldLoseWrites(state, parent, node)) {
                    return Optional.of(MessageCode.UPDATE_NEEDS_MOVE.of(node,
                            Verdicts.obstacles(state, parent.name(), parent.spec(), List.of(node))));
                }
            } else if (CopyStates.report(state, parent, node)
                    .filter(report -> report.details().facts().has(CopyFacts.Fault.REFUSES_FCI)).isPresent()) {
                return Optional.of(MessageCode.COPY_IMPAIRED.of(parent.name(), node, MessageCode.REFUSES_FCI.of()));
            } else if (RollingUpdate.haltingFault(state, parent, node).isPresent()) {
                return RollingUpdate.haltingFault(state, parent, node)
                        .map(fault -> MessageCode.COPY_IMPAIRED.of(parent.name(), node, CopyFaults.of(fault)));
            } else if (RollingUpdate.giveUpAt(state, parent, child).orElse(Long.MAX_VALUE) <= turn.now()) {
                return Optional.of(MessageCode.COPY_NOT_READY.of(node, Times.period(RollingUpdate.MAX_WAIT_MILLIS)));
            }
        }
        return Optional.empty();
    }

    /// Whether the child is that of a serving primary, and all others are updated and ready.
    private static boolean isOnlyOneLeft(State state, Group parent, Group child) {
        return GroupStates.of(parent) == GroupStates.GroupState.ONLINE && parent.isOwnedBy(ChildGroups.nodeOf(child))
                && RollingUpdate.awaited(state, parent).allMatch(other -> other.equals(child)
                        || (!RollingUpdate.isOutdated(parent, other) && RollingUpdate.isReady(state, parent, other)));
    }

    /// The rollout also halts if it has lost every node that could show that the new definition works.
    private static Optional<Message> failure(State state, Group parent) {
        var updated = ChildGroups.of(state, parent).stream().filter(child -> !RollingUpdate.isOutdated(parent, child))
                .toList();
        var counted = updated.stream().filter(child -> RollingUpdate.counts(state, child)).toList();
        if (counted.isEmpty() && RollingUpdate.awaited(state, parent).findAny().isPresent()) {
            return updated.stream().filter(child -> child.lastOwner().isPresent()).map(ChildGroups::nodeOf).findFirst()
                    .map(node -> MessageCode.COPY_FAILED_ON.of(node, state.nodes().get(node).isUp()
                            ? MessageCode.COPY_DRAINED.of()
                            : MessageCode.COPY_NODE_DOWN.of(node)));
        }
        return counted.stream().filter(child -> GroupStates.of(child) == GroupStates.GroupState.FAILED
                || GroupStates.of(child) == GroupStates.GroupState.BLOCKED).findFirst()
                .map(child -> MessageCode.COPY_FAILED_ON.of(ChildGroups.nodeOf(child),
                        CopyStates.failure(child).orElse(Message.none())));
    }
}
