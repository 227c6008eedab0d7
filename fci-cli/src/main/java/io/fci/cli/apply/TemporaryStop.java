package io.fci.cli.apply;

import com.google.protobuf.FieldMask;
import io.fci.client.Groups;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec.DesiredState;
import io.fci.v1.ResourceStatus;
import java.util.Map;

/// Groups that exchange resources cannot change one after the other, so one goes offline until its turn. A label
/// records that. Without it, a repeated run would take the stop and the start for an operator's, if the group's file
/// has no desired state.
final class TemporaryStop {
    /// The cluster's health reads this label too.
    private static final String LABEL = "fci.io/apply-exchange";
    private static final String STOPPED = "stopped";
    private static final String STARTED = "started";
    private static final FieldMask LABELS = FieldMask.newBuilder().addPaths("labels").build();

    private TemporaryStop() {}

    /// Whether stopping the holder ahead of its change interrupts a group that is meant to keep running.
    static boolean isNeeded(PlannedChange holder) {
        return holder.endsOnline() && holder.before().getSpec().getDesiredState() == DesiredState.DESIRED_STATE_ONLINE;
    }

    /// Bringing a group online also starts the resources that an operator keeps offline.
    static boolean isPossible(PlannedChange holder) {
        return holder.before().getStatus().getResourcesList().stream().noneMatch(ResourceStatus::getKeptOffline);
    }

    /// From before the stop until the start has succeeded.
    static boolean isMarked(Group group) {
        return group.containsLabels(LABEL);
    }

    static boolean awaitsStart(Group group) {
        return group.getLabelsOrDefault(LABEL, "").equals(STOPPED);
    }

    /// Stores the label, which must precede the stop.
    ///
    /// @return what remains to be done once the group is offline
    static PlannedChange begin(Groups groups, PlannedChange change) {
        var marked = change.before().toBuilder().putLabels(LABEL, STOPPED);
        marked.setMeta(relabel(groups, change.before(), marked.getLabelsMap()).getMeta());
        return new PlannedChange(change.name(), PlannedChange.Action.UPDATE, PlannedChange.Effect.START, "",
                ChangeRehearsal.withState(marked.build(), DesiredState.DESIRED_STATE_OFFLINE), change.after());
    }

    /// The new definition, with the label of the stored one.
    static Group keepingMark(Group definition, Group stored) {
        return definition.toBuilder().putLabels(LABEL, stored.getLabelsOrThrow(LABEL)).build();
    }

    /// From now on, the group stays offline if an operator stops it.
    ///
    /// @return the group's version, with the labels that it has without the exchange
    static Group started(Groups groups, Group version, PlannedChange change) {
        var marked = change.after().toBuilder().putLabels(LABEL, STARTED);
        return change.after().toBuilder().setMeta(relabel(groups, version, marked.getLabelsMap()).getMeta()).build();
    }

    /// @param started the result of [#started]
    static void end(Groups groups, Group started) {
        relabel(groups, started, started.getLabelsMap());
    }

    private static Group relabel(Groups groups, Group version, Map<String, String> labels) {
        return groups.update(
                Group.newBuilder().setName(version.getName()).setMeta(version.getMeta()).putAllLabels(labels).build(),
                request -> request.setUpdateMask(LABELS)).group();
    }
}
