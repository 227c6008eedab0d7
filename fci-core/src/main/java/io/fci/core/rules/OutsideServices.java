package io.fci.core.rules;

import static io.fci.core.command.Refusal.Reason.NO_ELIGIBLE_NODE;

import io.fci.core.state.EpochState;
import io.fci.core.state.Group;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Unowned;
import io.fci.core.state.Ownership.Waiting;
import io.fci.core.state.StopReason;
import java.util.Optional;

/// Work that a resource handed to systemd, Docker or atd outlives the lease and the guard's kill. Its group is
/// therefore blocked when it loses its owner, unless that machine is known to be down.
final class OutsideServices {
    private OutsideServices() {}

    /// Takes the group from an owner that has not verified the end of such a service.
    static Group free(Group group) {
        return group.withOwnership(new Unowned(group.outsideServiceBlock().or(() -> mayRun(group)
                ? Optional.of(MessageCode.OUTSIDE_SERVICE_MAY_RUN
                        .of(group.lastOwner().map(NodeName::value).orElse("its last owner")))
                : Optional.empty())));
    }

    /// Remembers the service during the wait for fencing.
    static Group await(Group group, Waiting waiting) {
        return group.withOwnership(waiting).withEpochState(
                EpochState.NONE.withObstacle(Optional.of(StopReason.OUTSIDE_SERVICE).filter(_ -> mayRun(group))));
    }

    /// The machine is off, so a service that ran on it has ended.
    static Group machineDown(Group group, NodeName node) {
        if (!mayRun(group) || !group.lastOwner().equals(Optional.of(node))) {
            return group;
        }
        return group.outsideServiceBlock().isPresent()
                ? group.withOwnership(new Unowned(Optional.empty()))
                : group.withEpochState(group.epochState().withObstacle(Optional.empty()));
    }

    /// Only bringing the group online says that the operator has stopped the service.
    static void requireNoBlock(Group group) {
        group.outsideServiceBlock().ifPresent(block -> {
            throw Refused.because(NO_ELIGIBLE_NODE, MessageCode.REFUSE_NO_TARGET.of(group.name(), block), "group",
                    group.name().value());
        });
    }

    private static boolean mayRun(Group group) {
        return group.hasOutsideService() || group.outsideServiceBlock().isPresent();
    }
}
