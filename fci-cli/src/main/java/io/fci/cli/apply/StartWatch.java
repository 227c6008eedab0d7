package io.fci.cli.apply;

import io.fci.cli.output.ExitCode;
import io.fci.cli.output.ShortNames;
import io.fci.client.Groups;
import io.fci.v1.GroupStatus;
import io.fci.v1.Operation;
import io.fci.v1.ReadOptions;
import io.fci.v1.ResourceStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Checks that started groups stay online. A program without a health check is online as soon as it runs, so its
/// operation succeeds even if it exits at once.
final class StartWatch {
    private final Groups groups;
    private final Duration minUptime;
    /// The operation that started each group.
    private final Map<String, String> started = new HashMap<>();
    private long dueNanos;

    StartWatch(Groups groups, Duration minUptime) {
        this.groups = groups;
        this.minUptime = minUptime;
    }

    void succeeded(String group, Operation operation) {
        if (operation.getKind() != Operation.Kind.KIND_OFFLINE && operation.getKind() != Operation.Kind.KIND_DELETE) {
            started.put(group, operation.getName());
            dueNanos = System.nanoTime() + minUptime.toNanos();
        }
    }

    /// Waits until the last start is old enough.
    ///
    /// @return a group that has failed since its start
    Optional<ApplyPlan.Problem> check() {
        if (started.isEmpty()) {
            return Optional.empty();
        }
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
        var failed = groups.summaries(ReadOptions.getDefaultInstance()).getGroupsList().stream()
                .filter(group -> started.containsKey(ShortNames.of(group.getName())))
                .flatMap(group -> failure(group.getStatus(), started.get(ShortNames.of(group.getName()))).stream()
                        .map(why -> new ApplyPlan.Problem(
                                ShortNames.of(group.getName()), ExitCode.OPERATION_FAILED,
                                "it did not stay online: " + why)))
                .findFirst();
        started.clear();
        return failed;
    }

    private static Optional<String> failure(GroupStatus status, String start) {
        return status.getResourcesList().stream()
                .filter(resource -> resource.getState() == ResourceStatus.State.STATE_FAILED)
                .map(resource -> resource.getLastFailure().getMessage()).findFirst()
                .or(() -> Optional.of(status.getLastChange())
                        .filter(last -> last.getCause() == Operation.Cause.CAUSE_RESOURCE_FAILED
                                && !last.getName().equals(start))
                        .map(Operation::getMessage));
    }
}
