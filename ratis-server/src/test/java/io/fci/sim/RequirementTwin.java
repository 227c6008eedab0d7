package io.fci.sim;

import io.fci.core.command.Proposal;
import io.fci.core.placement.RequirementResults;
import io.fci.core.preflight.RequirementTracker;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A daemon's requirement checks: the real tracker, over links that fail and recover while the faults last.
final class RequirementTwin {
    private static final long INTERVAL_MILLIS = 200;
    /// Shorter than the log's own timeout, so that reports are also decided twice and late.
    private static final long RETRY = Timeline.SECOND;

    private final World world;
    private final DaemonTwin daemon;
    private final RequirementTracker tracker;
    private final SortedMap<NodeRequirement, Boolean> failing = new TreeMap<>();
    private long notBefore;

    RequirementTwin(World world, DaemonTwin daemon) {
        this.world = world;
        this.daemon = daemon;
        this.tracker = new RequirementTracker(daemon.host.name);
    }

    /// Every third group is strict, and every second one starts after the next.
    static List<GroupRequirement> of(List<GroupName> groups, int index) {
        var link = new NodeRequirement(new NodeRequirement.Link("eth1"), INTERVAL_MILLIS, 1_000, 2, 2, index % 3 == 2);
        return index % 2 == 0 && index + 1 < groups.size()
                ? List.of(new GroupRequirement.OnlineGroup(groups.get(index + 1)), link)
                : List.of(link);
    }

    /// Once the faults have ended, the log must learn that every node passes.
    static Optional<String> unsettled(State state, Group group, Optional<NodeName> apart) {
        return state.nodes().keySet().stream().filter(node -> !apart.equals(Optional.of(node)))
                .filter(node -> group.spec().nodeRequirements().stream().anyMatch(
                        each -> RequirementResults.of(state, group, node, each).filter(RequirementResult::passing)
                                .isEmpty()))
                .findFirst().map(node -> node + " does not pass the requirements of " + group.name());
    }

    void check() {
        var changes = tracker.follow(daemon.replica.state());
        changes.removed().forEach(failing::remove);
        changes.added().forEach(each -> failing.put(each, false));
        failing.replaceAll((_, failed) -> world.linkFails(failed));
        failing.forEach((each, failed) -> tracker.record(each,
                Optional.of(RequirementResult.Failure.of("no carrier", "")).filter(_ -> failed),
                world.time.now() / Timeline.MILLI));
        if (world.time.now() >= notBefore) {
            for (var report : tracker.reports()) {
                notBefore = world.time.now() + RETRY;
                daemon.replica.propose(Proposal.of(report), _ -> notBefore = 0);
            }
        }
        daemon.alive.after("requirements", INTERVAL_MILLIS * Timeline.MILLI, this::check);
    }
}
