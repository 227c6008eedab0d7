package io.fci.cli.apply;

import com.google.protobuf.FieldMask;
import io.fci.cli.apply.PlannedChange.Action;
import io.fci.cli.apply.PlannedChange.Effect;
import io.fci.cli.file.GroupYaml;
import io.fci.cli.output.GroupSecrets;
import io.fci.cli.output.ShortNames;
import io.fci.client.ConflictException;
import io.fci.client.FciException;
import io.fci.client.Groups;
import io.fci.client.InvalidException;
import io.fci.client.NotFoundException;
import io.fci.client.OperationHandle;
import io.fci.client.PreconditionException;
import io.fci.v1.CopyStatus;
import io.fci.v1.DeleteGroupRequest;
import io.fci.v1.ErrorReason;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec.DesiredState;
import io.fci.v1.Operation;
import io.fci.v1.Requirement;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Finds the change to one group with dry runs, so that spellings, defaults and effects are the server's.
final class ChangeRehearsal {
    static final FieldMask SPEC_AND_LABELS = FieldMask.newBuilder().addPaths("spec").addPaths("labels").build();

    private final Groups groups;
    private final Map<String, Group> stored;
    private final Set<String> managed;
    private final AcceptedLosses losses;
    private final Queue<Conflict> conflicts = new ConcurrentLinkedQueue<>();

    /// The server refuses the group's new definition as long as the holder stays as it is.
    record Conflict(String group, String holder, FciException refusal) {}

    /// @param managed the groups that this run may change or delete
    ChangeRehearsal(Groups groups, Map<String, Group> stored, Set<String> managed,
            AcceptedLosses losses) {
        this.losses = losses;
        this.groups = groups;
        this.stored = stored;
        this.managed = managed;
    }

    /// Leaves conflicts with other managed groups to [ClaimHandovers], which knows their new definitions.
    PlannedChange define(Group definition) {
        var wanted = GroupSecrets.restored(definition, name -> stored.getOrDefault(name, Group.getDefaultInstance()));
        var before = stored.getOrDefault(wanted.getName(), Group.getDefaultInstance());
        // The server would look for cycles among requirements that may be about to change.
        var ignored = new TreeSet<>(GroupRelations.newlyRequired(before, wanted));
        ignored.retainAll(stored.keySet());
        while (true) {
            try {
                return before.hasSpec() ? change(before, wanted, ignored) : create(wanted, ignored);
            } catch (ConflictException | InvalidException e) {
                var holder = e.metadata().getOrDefault("group", "");
                if (!managed.contains(holder) || !stored.containsKey(holder) || holder.equals(wanted.getName())
                        || !ignored.add(holder)) {
                    throw e;
                }
                conflicts.add(new Conflict(wanted.getName(), holder, e));
            }
        }
    }

    /// The refusals that the dry runs have set aside.
    List<Conflict> conflicts() {
        return conflicts.stream().sorted(Comparator.comparing(Conflict::group).thenComparing(Conflict::holder))
                .toList();
    }

    PlannedChange delete(Group before) {
        var name = ShortNames.of(before.getName());
        var dependants = stored.values().stream().filter(other -> GroupRelations.required(other).contains(name))
                .map(Group::getName).toList();
        deleteIfPresent(groups, before,
                request -> request.setValidateOnly(true).setForce(true).addAllIgnoreGroups(dependants)
                        .addAllDiscard(losses.discard()));
        boolean stops = mayRun(before);
        return new PlannedChange(name, Action.DELETE, stops ? Effect.STOP : Effect.NONE, stops ? stopping(name) : "",
                before, Group.getDefaultInstance());
    }

    /// The deletion of an interrupted run may complete at any moment.
    static Optional<OperationHandle> deleteIfPresent(Groups groups, Group group,
            Consumer<DeleteGroupRequest.Builder> settings) {
        try {
            return groups.delete(group.getName(),
                    settings.andThen(request -> request.setEtag(group.getMeta().getEtag())));
        } catch (NotFoundException alreadyDeleted) {
            return Optional.empty();
        }
    }

    private PlannedChange create(Group wanted, Set<String> ignored) {
        var after = groups
                .create(wanted,
                        losses.creation().andThen(request -> request.setValidateOnly(true).addAllIgnoreGroups(ignored)))
                .group();
        boolean starts = after.getSpec().getDesiredState() == DesiredState.DESIRED_STATE_ONLINE;
        return new PlannedChange(wanted.getName(), Action.CREATE, starts ? Effect.START : Effect.NONE, "",
                Group.getDefaultInstance(), after);
    }

    private PlannedChange change(Group before, Group wanted, Set<String> ignored) {
        var name = wanted.getName();
        if (UnfinishedChanges.isBeingDeleted(before)) {
            throw new ConflictException("it is being deleted; apply again when it is gone");
        }
        var current = before.getSpec().getDesiredState();
        var desired = TemporaryStop.awaitsStart(before)
                && wanted.getSpec().getDesiredState() == DesiredState.DESIRED_STATE_UNSPECIFIED
                        ? DesiredState.DESIRED_STATE_ONLINE
                        : wanted.getSpec().getDesiredState();
        var update = update(before, withState(wanted, current).toBuilder().setMeta(before.getMeta()).build(), ignored);
        if (desired == current || desired == DesiredState.DESIRED_STATE_UNSPECIFIED) {
            return update;
        }
        var after = withState(update.after(), desired);
        if (desired == DesiredState.DESIRED_STATE_OFFLINE) {
            groups.offline(name, request -> request.setValidateOnly(true).addAllDiscard(losses.discard()));
            return new PlannedChange(name, update.action(), Effect.STOP, mayRun(before) ? stopping(name) : "", before,
                    after);
        }
        if (update.action() == Action.NONE) {
            groups.online(name, request -> request.setValidateOnly(true).addAllDiscard(losses.discard()));
        } else if (after.getSpec().getResourcesCount() == 0) {
            throw new IllegalArgumentException("it has no resources, so it cannot be online");
        }
        return new PlannedChange(name, update.action(), Effect.START, "", before, after);
    }

    private PlannedChange update(Group before, Group wanted, Set<String> ignored) {
        // Saves a call for each unchanged group, and lets one pass that the server would no longer accept.
        if (GroupYaml.shortTree(before).equals(GroupYaml.shortTree(wanted)) && !SensitiveFields.isRedacted(before)) {
            return PlannedChange.unchanged(before);
        }
        try {
            return dryRun(before, wanted, ignored, "");
        } catch (PreconditionException e) {
            if (e.reason() == ErrorReason.ERROR_REASON_WOULD_DISRUPT) {
                // The advice after the semicolon is for a single update.
                return dryRun(before, wanted, ignored, e.getMessage().replaceFirst(";.*", ""));
            }
            if (e.reason() == ErrorReason.ERROR_REASON_LOCKED && isRespelling(before, wanted)) {
                return PlannedChange.unchanged(before);
            }
            throw e;
        }
    }

    private PlannedChange dryRun(Group before, Group wanted, Set<String> ignored, String disruption) {
        var result = groups.update(wanted, request -> request.setValidateOnly(true).setUpdateMask(SPEC_AND_LABELS)
                .setAllowDisruption(!disruption.isEmpty()).addAllDiscard(losses.discard()).addAllIgnoreGroups(ignored));
        if (result.group().getMeta().getGeneration() == before.getMeta().getGeneration()) {
            return PlannedChange.unchanged(before);
        }
        var kind = result.operation().map(handle -> handle.operation().getKind());
        var effect = switch (kind.orElse(Operation.Kind.KIND_UNSPECIFIED)) {
            case KIND_MOVE -> Effect.MOVE;
            case KIND_RESTART -> Effect.RESTART;
            default -> disruption.isEmpty() ? Effect.NONE : Effect.REMOVE_RESOURCES;
        };
        var risk = disruption.isEmpty() && addsCheckToOwner(before, result.group())
                ? "group '" + wanted.getName() + "' would move or stop if its owner fails the new requirement"
                : disruption;
        return new PlannedChange(wanted.getName(), Action.UPDATE, effect, risk, before, result.group());
    }

    /// A dry run cannot know the result of a new check, and an unknown result must not count as harmless.
    static boolean addsCheckToOwner(Group before, Group after) {
        return mayRun(before) && !checks(before).containsAll(checks(after));
    }

    /// Without the settings whose change keeps the results.
    private static List<Requirement> checks(Group group) {
        return group.getSpec().getPlacement().getRequiresList().stream().filter(each -> !each.hasGroup())
                .map(each -> each.toBuilder().clearInterval().clearTimeout().clearFailures().clearPasses()
                        .clearStrict().build())
                .toList();
    }

    /// A locked group refuses even an update that changes nothing, so the server normalises a copy instead.
    private boolean isRespelling(Group before, Group wanted) {
        var copy = groups.create(wanted.toBuilder().setName("copy-" + before.getMeta().getUid()).build(),
                request -> request.setValidateOnly(true).addIgnoreGroups(before.getName())).group();
        return copy.getSpec().equals(before.getSpec()) && copy.getLabelsMap().equals(before.getLabelsMap());
    }

    static Group withState(Group group, DesiredState state) {
        return group.toBuilder().setSpec(group.getSpec().toBuilder().setDesiredState(state)).build();
    }

    static boolean mayRun(Group group) {
        var status = group.getStatus();
        return !status.getOwner().isEmpty() || status.hasWait()
                || status.getCopiesList().stream().anyMatch(copy -> copy.getState() == CopyStatus.State.STATE_ONLINE);
    }

    private static String stopping(String name) {
        return "the change would stop group '" + name + "'";
    }
}
