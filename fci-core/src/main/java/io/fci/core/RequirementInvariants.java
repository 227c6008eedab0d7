package io.fci.core;

import static io.fci.core.Invariants.require;

import io.fci.core.placement.Placement;
import io.fci.core.placement.RequirementResults;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.Ownership;
import io.fci.core.state.State;
import io.fci.core.status.GroupStates;
import io.fci.core.status.GroupStates.GroupState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The invariants of `placement.requires`. They read the stored results directly, so that they do not share a mistake
/// with the rules.
final class RequirementInvariants {
    private RequirementInvariants() {}

    static void check(List<String> broken, State state, Group group) {
        var name = group.name();
        var requires = group.spec().requires();
        group.requirements().results().forEach((node, results) -> require(broken, group.spec().mayRunOn(node)
                && results.keySet().stream()
                        .allMatch(i -> i < requires.size() && requires.get(i) instanceof NodeRequirement),
                "group " + name + " has a result of " + node + " for a check that does not run there"));
        boolean waits = group.ownership() instanceof Ownership.Unowned && group.desired() == Group.Desired.ONLINE;
        require(broken, waits || group.deferredStart().isEmpty(),
                "group " + name + " has a deferred start with " + group.ownership());
        if (requires.isEmpty()) {
            return;
        }
        boolean canStart = group.spec().startsByItself() && !Placement.next(state, group).isEmpty()
                && requiredAreOnline(state, group) && group.outsideServiceBlock().isEmpty();
        require(broken, !(waits && canStart && group.deferredStart().isEmpty()),
                "group " + name + " is blocked although its requirements are met");
        group.owner().filter(owner -> owner.intent() instanceof Ownership.Intent.Run
                && RequirementResults.hold(state, group).isEmpty()).ifPresent(owner -> require(broken,
                        withResult(group, owner, false).noneMatch(failed -> canStart || failed.strict()),
                        "group " + name + " stays on " + owner.node() + ", which fails a requirement"));
    }

    /// For a group that has just been assigned.
    static void checkStart(List<String> broken, State before, State after, Group group, Ownership.Owned owner) {
        boolean stays = before.group(group.name()).flatMap(Group::owner)
                .filter(last -> last.node().equals(owner.node()) && last.incarnation() == owner.incarnation())
                .isPresent();
        require(broken, stays
                ? withResult(group, owner, false).noneMatch(NodeRequirement::strict)
                : withResult(group, owner, true).count() == mandatory(group).count(),
                "group " + group.name() + " starts on " + owner.node() + ", which does not pass its requirements");
        // The same command may go on to move a required group.
        require(broken, group.spec().requiredGroups().stream().allMatch(name -> isOnline(after, name)
                || (isOnline(before, name) && epoch(before, name).equals(epoch(after, name)))),
                "group " + group.name() + " starts before " + group.spec().requiredGroups());
    }

    private static boolean requiredAreOnline(State state, Group group) {
        return group.spec().requiredGroups().stream().allMatch(name -> isOnline(state, name));
    }

    private static boolean isOnline(State state, GroupName name) {
        return state.group(name).filter(group -> GroupStates.shown(state, group) == GroupState.ONLINE).isPresent();
    }

    private static Optional<Long> epoch(State state, GroupName name) {
        return state.group(name).flatMap(Group::owner).map(Ownership.Owned::epoch);
    }

    private static Stream<NodeRequirement> mandatory(Group group) {
        return group.spec().nodeRequirements().stream().filter(requirement -> !requirement.isPreference());
    }

    private static Stream<NodeRequirement> withResult(Group group, Ownership.Owned owner, boolean passing) {
        return mandatory(group).filter(requirement -> {
            var result = group.requirements().resultsOf(owner.node()).get(group.spec().requires().indexOf(requirement));
            return result != null && result.revision() > owner.incarnation() && result.passing() == passing;
        });
    }
}
