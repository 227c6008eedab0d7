package io.fci.cli.apply;

import io.fci.cli.apply.PlannedChange.Action;
import io.fci.cli.apply.PlannedChange.Effect;
import io.fci.cli.output.ExitCode;
import io.fci.client.FciException;
import io.fci.client.Groups;
import io.fci.client.OperationHandle;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec.DesiredState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Makes the changes of a plan, and stops at the first failure. Every write leads to the state in the files, never to
/// a temporary one, so that a new plan can continue after an interruption.
final class PlanExecution {
    /// Far fewer than the finished operations that a cluster remembers.
    private static final int MAX_RUNNING = 32;
    private static final Duration RELEASE_POLL = Duration.ofMillis(100);

    private final Groups groups;
    private final GroupApplier.Settings settings;
    private final Consumer<String> committed;
    private final SequencedMap<String, OperationHandle> running = new LinkedHashMap<>();
    private String current = "";

    /// @param committed receives the name of each group whose change is stored
    PlanExecution(Groups groups, GroupApplier.Settings settings, Consumer<String> committed) {
        this.groups = groups;
        this.settings = settings;
        this.committed = committed;
    }

    Optional<ApplyPlan.Problem> run(List<ApplyPlan.Step> steps) {
        try {
            steps.forEach(this::execute);
            awaitAllBut(0);
            return Optional.empty();
        } catch (FciException e) {
            return Optional.of(new ApplyPlan.Problem(current, ExitCode.of(e), e.getMessage()));
        }
    }

    private void execute(ApplyPlan.Step step) {
        var change = step.change();
        // One disruption at a time, so that a bad change takes down one group and not all.
        awaitAllBut(change.disrupts() || change.stops() ? 0 : MAX_RUNNING);
        step.takesFrom().forEach(this::await);
        if (settings.waits() || change.action() == Action.DELETE) {
            step.follows().forEach(this::await);
        }
        current = change.name();
        if (!step.takesFrom().isEmpty()) {
            awaitRelease(change.after());
        }
        write(change).ifPresent(operation -> running.put(change.name(), operation));
        committed.accept(change.name());
    }

    /// Allows only the planned disruption: the server refuses one that has become necessary since.
    private Optional<OperationHandle> write(PlannedChange change) {
        return switch (change.action()) {
            case CREATE -> groups.create(change.after().toBuilder().clearMeta().clearStatus().build()).operation();
            case DELETE -> ChangeRehearsal.deleteIfPresent(groups, change.before(),
                    request -> request.setForce(change.disrupts()));
            case UPDATE -> update(change);
            case NONE -> Optional.of(startOrStop(change, change.before()));
        };
    }

    private Optional<OperationHandle> update(PlannedChange change) {
        if (change.effect() == Effect.STOP) {
            startOrStop(change, change.before()).await(settings.timeout());
        }
        var group = ChangeRehearsal.withState(change.after(), DesiredState.DESIRED_STATE_UNSPECIFIED).toBuilder()
                .clearStatus().setMeta(change.before().getMeta()).build();
        var result = groups.update(group, request -> request.setUpdateMask(ChangeRehearsal.SPEC_AND_LABELS)
                .setAllowDisruption(change.disrupts()));
        return change.effect() == Effect.START ? Optional.of(startOrStop(change, result.group())) : result.operation();
    }

    private OperationHandle startOrStop(PlannedChange change, Group version) {
        var etag = version.getMeta().getEtag();
        return change.effect() == Effect.START
                ? groups.online(change.name(), request -> request.setEtag(etag))
                : groups.offline(change.name(), request -> request.setEtag(etag));
    }

    /// The former owner answers for an address until it has removed it. After the timeout, the write reports that.
    private void awaitRelease(Group group) {
        long start = System.nanoTime();
        while (Duration.ofNanos(System.nanoTime() - start).compareTo(settings.timeout()) < 0 && groups.validate(group)
                .getObjectionsList().stream().anyMatch(objection -> objection.getReason().equals("ADDRESS_IN_USE"))) {
            LockSupport.parkNanos(RELEASE_POLL.toNanos());
        }
    }

    private void awaitAllBut(int count) {
        while (settings.waits() && running.size() > count) {
            await(running.firstEntry().getKey());
        }
    }

    private void await(String group) {
        var operation = running.remove(group);
        if (operation != null) {
            current = group;
            operation.await(settings.timeout());
        }
    }
}
