package io.fci.cli.apply;

import io.fci.client.FciException;
import io.fci.client.OperationHandle;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// New groups that are created concurrently, because each creation waits for an address probe and the nodes' checks.
final class CreationBatch {
    private static final int MAX_SIZE = 16;
    /// The placement of a group depends on those before it, so a small run stays sequential and repeatable.
    private static final int MIN_STEPS = 32;

    private CreationBatch() {}

    /// @param failure present if the group may not have been created
    record Result(PlannedChange change, Optional<OperationHandle> operation, Optional<FciException> failure) {}

    /// The creations from that index on that depend on no other step. Empty if the step must run alone.
    static List<PlannedChange> at(List<ApplyPlan.Step> steps, int index) {
        return steps.size() < MIN_STEPS
                ? List.of()
                : steps.subList(index, steps.size()).stream().limit(MAX_SIZE).takeWhile(CreationBatch::isIndependent)
                        .map(ApplyPlan.Step::change).toList();
    }

    private static boolean isIndependent(ApplyPlan.Step step) {
        return step.change().action() == PlannedChange.Action.CREATE && step.takesFrom().isEmpty()
                && step.follows().isEmpty() && GroupRelations.required(step.change().after()).isEmpty();
    }

    /// Waits for every call, so that the caller can report what exists after a failure.
    static List<Result> create(List<PlannedChange> changes, Function<PlannedChange, Optional<OperationHandle>> write) {
        return changes.stream().gather(Gatherers.mapConcurrent(MAX_SIZE, change -> {
            try {
                return new Result(change, write.apply(change), Optional.empty());
            } catch (FciException e) {
                return new Result(change, Optional.<OperationHandle>empty(), Optional.of(e));
            }
        })).toList();
    }
}
