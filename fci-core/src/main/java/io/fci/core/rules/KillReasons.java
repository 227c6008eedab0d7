package io.fci.core.rules;

import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import io.fci.core.state.StopReason;
import io.fci.core.state.SuspensionTerms;
import java.util.Optional;

/// Says why a lease expiry killed a group instead of suspending it. The operation stores that, because the obstacle
/// is forgotten with the epoch.
final class KillReasons {
    private KillReasons() {}

    /// The guard knows only that the terms forbid a suspension, and not which of them.
    static Message ofGuardStop(State state, Group group, StopReason reported) {
        if (!Feature.KILL_REASONS.isIn(state)) {
            return reported.message();
        }
        var precise = reported == StopReason.NOT_SUSPENDABLE
                ? ofTerms(state, group)
                : group.epochState().obstacle()
                        .filter(obstacle -> reported == StopReason.FOREIGN_CGROUP && obstacle.outlivesLease())
                        .map(KillReasons::ofMachine);
        return precise.orElseGet(() -> ofMachine(reported));
    }

    /// Adds the group's obstacle, if it ran and had one, to the sentence about an incarnation whose lease expired.
    static Message ofExpiry(State state, Group group, Message sentence) {
        boolean ran = group.resources().values().stream().anyMatch(each -> each.phase() == ResourceState.Phase.ONLINE);
        if (!Feature.KILL_REASONS.isIn(state) || !ran) {
            return sentence;
        }
        return ofTerms(state, group).or(() -> group.epochState().obstacle().map(KillReasons::ofMachine))
                .map(reason -> MessageCode.KILLED_WITH_INCARNATION.of(sentence, reason)).orElse(sentence);
    }

    private static Optional<Message> ofTerms(State state, Group group) {
        return SuspensionTerms.of(state, group).obstacle().map(obstacle -> switch (obstacle.kind()) {
            case FEATURE_LEVEL -> MessageCode.STOP_NOT_SUSPENDABLE.of();
            case CLUSTER_LIMIT_ZERO -> MessageCode.STOP_CLUSTER_LIMIT_ZERO.of();
            case GROUP_LIMIT_ZERO -> MessageCode.STOP_GROUP_LIMIT_ZERO.of();
            case OCF_AGENT -> MessageCode.STOP_OCF_AGENT.of(obstacle.resource().orElseThrow());
            case ONE_SHOT_PROGRAM -> MessageCode.STOP_ONE_SHOT_PROGRAM.of(obstacle.resource().orElseThrow());
            case WRITABLE_MOUNT -> MessageCode.STOP_WRITABLE_MOUNT.of(obstacle.resource().orElseThrow());
        });
    }

    /// Earlier levels store one message for these two and for a foreign cgroup.
    private static Message ofMachine(StopReason reason) {
        if (reason == StopReason.OUTSIDE_SERVICE) {
            return MessageCode.STOP_OUTSIDE_SERVICE.of();
        }
        return reason == StopReason.UNTRACKED_WORK ? MessageCode.STOP_UNTRACKED_WORK.of() : reason.message();
    }
}
