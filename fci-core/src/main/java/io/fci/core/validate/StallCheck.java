package io.fci.core.validate;

import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.state.SuspensionTerms;
import java.util.List;

/// Recommends a lease profile from the longest stall that a node's guard has seen.
///
/// @param suspends every group that the node may run is frozen when the lease expires
/// @param profiles the named ones, fastest first
public record StallCheck(NodeName node, TimingBudget timing, boolean suspends, List<TimingBudget> profiles) {
    /// The next stall may be longer than any so far.
    private static final double HEADROOM = 1.25;

    public StallCheck {
        profiles = List.copyOf(profiles);
    }

    public static boolean suspendsAllGroups(State state, NodeName node) {
        var groups = state.groups().values().stream().filter(group -> group.spec().mayRunOn(node)).toList();
        return groups.isEmpty()
                ? state.settings().millis(ClusterSetting.SUSPEND_LIMIT) > 0
                : groups.stream().allMatch(group -> suspends(state, group));
    }

    private static boolean suspends(State state, Group group) {
        return SuspensionTerms.of(state, group).obstacle().isEmpty() && group.epochState().obstacle().isEmpty();
    }

    /// Never a failure: a stall in the past says nothing certain about the future.
    public CheckResult judge(long longestStallMillis) {
        var message = "longest stall since the guard started; profile " + timing.profile() + " survives "
                + timing.survivedPauseMillis(suspends) + " ms"
                + (suspends ? "" : " without suspension");
        var result = longestStallMillis <= limit(timing)
                ? CheckId.STALLS.pass(node, message)
                : CheckId.STALLS.warning(node, message, remedy(longestStallMillis));
        return result.measured((double) longestStallMillis, limit(timing), "ms");
    }

    private double limit(TimingBudget profile) {
        return (double) profile.survivedPauseMillis(suspends) / HEADROOM;
    }

    private String remedy(long stallMillis) {
        var causes = "snapshots, live migration, swapping or an overloaded host";
        return profiles.stream().filter(profile -> stallMillis <= limit(profile)).findFirst()
                .map(profile -> "Set 'profile: " + profile.profile() + "', which survives "
                        + profile.survivedPauseMillis(suspends) + " ms and fails over after about "
                        + (profile.leaseMillis() + profile.reactionMillis()) + " ms, or remove the cause: " + causes
                        + ".")
                .orElse("No profile survives such a stall of one node. Remove the cause: " + causes + ".");
    }
}
