package io.fci.core.view;

import io.fci.core.state.Dependencies;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy.OnFailure;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Chooses the node for the scheduled retry of a failed resource whose group has exhausted its failover budget. The budget
/// limits how fast a group moves; it must not keep the group on a sick node while another one could run it.
public final class RetryTarget {
    private RetryTarget() {}

    /// @return empty if the resource is retried on its present owner
    public static Optional<NodeName> of(State state, Group group, ResourceName name, long now) {
        var resource = group.resource(name);
        var onFailure = group.spec().resource(name).orElseThrow().policy().onFailure();
        var budget = FailoverBudget.of(state, group, now);
        boolean mayMove = Feature.RETRY_ON_OTHER_NODE.isIn(state) && resource.abandoned() && !resource.past().added()
                && (onFailure == OnFailure.FAIL_OVER || onFailure == OnFailure.RESTART_THEN_FAIL_OVER)
                && group.spec().startsByItself() && !group.holds().maintains(name)
                && Deadlines.retry(state, group, name).isPresent() && budget.limit() > 0 && budget.isSpent();
        // A resource that is broken everywhere must not interrupt the group's working services forever.
        if (!mayMove || budget.used().size() >= maxRecorded(budget) && hasWorkingService(group, name)) {
            return Optional.empty();
        }
        return group.owner().filter(owner -> state.nodes().get(owner.node()).maintenance().isEmpty())
                .flatMap(owner -> Placement.afterFailure(state, group.name(), group.spec(), owner.node(), false));
    }

    /// The number of failovers that this rule needs to remember.
    public static long maxRecorded(FailoverBudget budget) {
        return 2L * budget.limit();
    }

    private static boolean hasWorkingService(Group group, ResourceName failed) {
        var lost = Dependencies.of(group.spec().resources()).lostWith(new TreeSet<>(List.of(failed)));
        return group.spec().resources().stream()
                .filter(spec -> spec.kind() instanceof ResourceKind.Program program
                        && (program.serves() || program instanceof OcfAgent && program.mounts().isEmpty()))
                .anyMatch(spec -> !lost.contains(spec.name())
                        && group.resource(spec.name()).phase() == ResourceState.Phase.ONLINE);
    }
}
