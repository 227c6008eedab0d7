package io.fci.core.placement;

import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementState.Awaits;
import io.fci.core.state.RequirementState.DeferredStart;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import io.fci.core.status.GroupStates;
import io.fci.core.status.GroupStates.GroupState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// What the start of a group waits for, and for how long.
public final class StartOrder {
    /// Added to the longest timeout. It covers the default failure threshold, and an election.
    private static final long RESULT_WAIT_MILLIS = 7_000;
    private static final long GROUP_WAIT_MILLIS = 600_000;
    /// After a common outage the owner needs an election, its log and one commit to rejoin.
    public static final long OWNER_WAIT_MILLIS = 10_000;

    private StartOrder() {}

    public static Optional<GroupName> firstNotOnline(State state, GroupSpec spec) {
        return spec.requiredGroups().stream().filter(name -> !RequirementResults.isOnline(state, name)).findFirst();
    }

    /// Whether a group is online, starting or moving. Its dependants keep their standbys meanwhile, so that a drain
    /// can move them together.
    static boolean isExpected(State state, GroupName name) {
        return state.group(name).filter(group -> group.desired() == Group.Desired.ONLINE)
                .map(group -> group.spec().everyNode() ? GroupStates.of(state, group) : GroupStates.of(group))
                .filter(List.of(GroupState.ONLINE, GroupState.STARTING, GroupState.STOPPING)::contains).isPresent();
    }

    public static Message notOnline(State state, GroupName required) {
        return (state.group(required).isPresent()
                ? MessageCode.REQUIRED_GROUP_OFFLINE
                : MessageCode.REQUIRED_GROUP_MISSING).of(required);
    }

    /// The groups that require one of `changed`, if its availability differs between the two states.
    public static Stream<Group> affected(State before, State after, List<GroupName> changed) {
        return changed.stream().filter(name -> after.groups().requiring(name).findAny().isPresent())
                .filter(name -> before.group(name).isPresent() != after.group(name).isPresent()
                        || isExpected(before, name) != isExpected(after, name)
                        || RequirementResults.isOnline(before, name) != RequirementResults.isOnline(after, name))
                .flatMap(after.groups()::requiring);
    }

    /// What a deferred start waits for.
    public static Message awaited(State state, Group group) {
        return switch (group.deferredStart().map(DeferredStart::awaits).orElse(Awaits.REQUIREMENTS)) {
            case REQUIREMENTS -> awaitedRequirement(state, group);
            case OWNER -> (Feature.CLUSTER_RESTARTS.isIn(state) && !group.destination().equals(group.lastOwner())
                    ? MessageCode.START_AWAITS_PREFERRED
                    : MessageCode.START_AWAITS_OWNER).of(Verdicts.join(group.destination().stream().toList()),
                            OWNER_WAIT_MILLIS / 1_000);
            case RECOVERY -> MessageCode.START_AWAITS_RECOVERY.of();
            case OFFERS -> (group.replication().copies().keySet().stream()
                    .anyMatch(node -> CopyStates.isCurrentStandby(state, group, node))
                            ? MessageCode.START_AWAITS_OFFERS
                            : MessageCode.START_AWAITS_COPIES)
                    .of();
        };
    }

    private static Message awaitedRequirement(State state, Group group) {
        return firstNotOnline(state, group.spec()).map(name -> MessageCode.START_AWAITS_GROUP.of(name)).orElseGet(
                () -> MessageCode.START_AWAITS_RESULTS.of(Verdicts.join(RequirementResults.unchecked(state, group))));
    }

    /// The cluster time at which a deferred start takes the best node that passes, or else is reported as blocked.
    public static OptionalLong deadline(State state, Group group) {
        return group.deferredStart().stream().mapToLong(start -> switch (start.awaits()) {
            case REQUIREMENTS -> start.since() + requirementWaitMillis(state, group);
            case OWNER -> start.since() + OWNER_WAIT_MILLIS;
            case RECOVERY -> state.suspensions().startsFrom();
            case OFFERS -> PrimaryChoice.deadline(state, group, start.since());
        }).findFirst();
    }

    private static long requirementWaitMillis(State state, Group group) {
        long timeout = group.spec().nodeRequirements().stream().mapToLong(NodeRequirement::timeoutMillis).max()
                .orElse(0);
        return firstNotOnline(state, group.spec()).isPresent() ? GROUP_WAIT_MILLIS : timeout + RESULT_WAIT_MILLIS;
    }
}
