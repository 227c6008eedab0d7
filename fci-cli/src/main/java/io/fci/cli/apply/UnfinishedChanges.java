package io.fci.cli.apply;

import io.fci.cli.apply.PlannedChange.Effect;
import io.fci.cli.file.GroupFiles.Definition;
import io.fci.cli.output.ShortNames;
import io.fci.client.Operations;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec.DesiredState;
import io.fci.v1.GroupStatus;
import io.fci.v1.Operation;
import io.fci.v1.ResourceStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds the changes that an earlier run has stored but not seen succeed. A run takes them over as its own.
final class UnfinishedChanges {
    /// @param group as it is stored
    /// @param operation running, failed or superseded
    record Change(Group group, Operation operation) {
        String name() {
            return ShortNames.of(group.getName());
        }

        boolean hasFailed() {
            return operation.getState() == Operation.State.STATE_FAILED
                    || operation.getState() == Operation.State.STATE_SUPERSEDED;
        }
    }

    private UnfinishedChanges() {}

    /// Makes no call if every group is in its desired state or has its change in progress.
    static List<Change> of(Operations operations, ApplyPlan plan, Map<String, Definition> files) {
        var unfinished = new ArrayList<Change>();
        for (var group : plan.stored()) {
            var last = group.getStatus().getLastChange();
            if (!group.getStatus().getOperation().isEmpty() && isFromApply(last, group, files)) {
                unfinished.add(new Change(group, last));
            }
        }
        // A failure no longer matters if this run starts, restarts or stops the group.
        var doubtful = new HashMap<String, Group>();
        Stream.concat(plan.unchanged().stream(), plan.steps().stream().map(ApplyPlan.Step::change))
                .filter(change -> change.effect() == Effect.NONE && change.before().hasSpec() && !change.stops())
                .map(PlannedChange::before).filter(group -> !isAsDesired(group))
                .forEach(group -> doubtful.put(group.getName(), group));
        unfinished.forEach(change -> doubtful.remove(change.group().getName()));
        // Retries follow a failed change, so the group's last operation does not show it. The newest comes first.
        for (var operation : doubtful.isEmpty() ? List.<Operation>of() : operations.list()) {
            var group = operation.getTargetsCount() == 0 ? null : doubtful.get(operation.getTargets(0));
            if (group != null && operation.getState() == Operation.State.STATE_SUCCEEDED) {
                doubtful.remove(group.getName());
            } else if (group != null && isFromApply(operation, group, files)) {
                unfinished.add(new Change(doubtful.remove(group.getName()), operation));
            }
        }
        return unfinished;
    }

    static boolean isBeingDeleted(Group group) {
        return !group.getStatus().getOperation().isEmpty()
                && group.getStatus().getLastChange().getKind() == Operation.Kind.KIND_DELETE;
    }

    /// Whether applying the files can cause such an operation. Failovers and an operator's moves are not awaited.
    private static boolean isFromApply(Operation operation, Group group, Map<String, Definition> files) {
        var file = files.get(ShortNames.of(group.getName()));
        if (file == null) {
            return operation.getKind() == Operation.Kind.KIND_DELETE;
        }
        var desired = file.group().getSpec().getDesiredState();
        return switch (operation.getCause()) {
            case CAUSE_INITIAL_PLACEMENT, CAUSE_CONFIG_CHANGED -> true;
            case CAUSE_REQUESTED -> operation.getKind() == Operation.Kind.KIND_ONLINE
                    ? desired == DesiredState.DESIRED_STATE_ONLINE
                    : operation.getKind() == Operation.Kind.KIND_OFFLINE
                            && desired == DesiredState.DESIRED_STATE_OFFLINE;
            default -> false;
        };
    }

    static boolean isAsDesired(Group group) {
        var state = group.getStatus().getState();
        return group.getSpec().getDesiredState() == DesiredState.DESIRED_STATE_OFFLINE
                ? state == GroupStatus.State.STATE_OFFLINE
                : (state == GroupStatus.State.STATE_ONLINE || state == GroupStatus.State.STATE_PARTIALLY_ONLINE)
                        && group.getStatus().getResourcesList().stream()
                                .noneMatch(resource -> resource.getState() == ResourceStatus.State.STATE_FAILED);
    }
}
