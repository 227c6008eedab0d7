package io.fci.cli.apply;

import com.google.protobuf.FieldMask;
import io.fci.client.Groups;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec.DesiredState;
import io.fci.v1.Operation;
import java.util.Map;

/// Groups that exchange resources cannot change one after the other, so one goes offline until its turn. A label
/// records that, because a repeated run would otherwise leave the group offline if its file has no desired state.
final class TemporaryStop {
    static final String LABEL = "fci.io/stopped-by-apply";

    private static final FieldMask LABELS = FieldMask.newBuilder().addPaths("labels").build();

    private TemporaryStop() {}

    /// A running group whose change disrupts nothing has already given the resource up, and only needs time.
    static boolean isNeeded(PlannedChange holder) {
        return holder.endsOnline() && holder.before().getSpec().getDesiredState() == DesiredState.DESIRED_STATE_ONLINE
                && (holder.disrupts() || !ChangeRehearsal.mayRun(holder.before()));
    }

    static boolean isMarked(Group group) {
        return group.containsLabels(LABEL);
    }

    static boolean isInProgress(Group group) {
        return isMarked(group) && !group.getStatus().getOperation().isEmpty()
                && group.getStatus().getLastChange().getKind() == Operation.Kind.KIND_OFFLINE;
    }

    static Group marked(Group group) {
        return group.toBuilder().putLabels(LABEL, "true").build();
    }

    /// Stores the label, which must precede the stop.
    ///
    /// @return what remains to be done once the group is offline
    static PlannedChange begin(Groups groups, PlannedChange change) {
        var stored = relabel(groups, change.before(), marked(change.before()).getLabelsMap());
        return new PlannedChange(change.name(), PlannedChange.Action.UPDATE, PlannedChange.Effect.START, "",
                ChangeRehearsal.withState(change.before(), DesiredState.DESIRED_STATE_OFFLINE).toBuilder()
                        .putLabels(LABEL, "true").setMeta(stored.getMeta()).build(),
                change.after());
    }

    /// Removes the label, which must follow the start.
    static void end(Groups groups, Group stored, PlannedChange change) {
        relabel(groups, stored, change.after().getLabelsMap());
    }

    private static Group relabel(Groups groups, Group version, Map<String, String> labels) {
        return groups.update(
                Group.newBuilder().setName(version.getName()).setMeta(version.getMeta()).putAllLabels(labels).build(),
                request -> request.setUpdateMask(LABELS)).group();
    }
}
