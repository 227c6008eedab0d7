package io.fci.core.health;

import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Finds the groups whose resources keep failing, which would otherwise read as healthy between two failures.
final class CrashLoops {
    private static final int MIN_FAILURES = 3;
    /// Failures that are further apart belong to different series.
    private static final long MAX_INTERVAL_MILLIS = 15 * 60_000;
    private static final long MIN_STABLE_MILLIS = 60_000;

    private CrashLoops() {}

    static List<Problem> of(State state, long now) {
        var series = new TreeMap<GroupName, List<Operation>>();
        for (var operation : state.operations().values()) {
            operation.group().ifPresent(group -> {
                var earlier = series.remove(group);
                if (operation.cause() == Operation.Cause.RESOURCE_FAILED) {
                    var failures = earlier == null || hasEnded(earlier, time(operation))
                            ? new ArrayList<Operation>()
                            : earlier;
                    failures.add(operation);
                    series.put(group, failures);
                }
            });
        }
        var problems = new ArrayList<Problem>();
        series.forEach((name, failures) -> {
            var group = state.group(name).filter(CrashLoops::remembersFailures);
            if (failures.size() >= MIN_FAILURES && !isStable(failures, now) && group.isPresent()) {
                problems.add(new Problem(ProblemCode.CRASH_LOOP, Problem.Subject.of(name),
                        failures.getFirst().course().started().wall(),
                        name + " keeps failing; last: " + lastFailure(group.get(), failures.getLast()),
                        "find the cause in 'fci history " + name + "', correct it, and run 'fci clear " + name + "'"));
            }
        });
        return problems;
    }

    /// The operation of a retry does not say what had failed, and a new owner knows of no failure.
    private static String lastFailure(Group group, Operation last) {
        return group.resources().entrySet().stream().filter(each -> each.getValue().failure().isPresent())
                .max(Comparator.comparingLong(each -> each.getValue().since()))
                .map(each -> each.getKey() + " failed: " + Wording.of(each.getValue().failure().orElseThrow()))
                .orElseGet(() -> Wording.of(last.message()));
    }

    /// A single failure does not revive a loop whose warning has ended.
    private static boolean hasEnded(List<Operation> failures, long now) {
        return now - time(failures.getLast()) > MAX_INTERVAL_MILLIS
                || failures.size() >= MIN_FAILURES && isStable(failures, now);
    }

    /// A slow loop must survive two of its own rounds.
    private static boolean isStable(List<Operation> failures, long now) {
        long last = time(failures.getLast());
        long interval = last - time(failures.get(failures.size() - 2));
        return now - last > Math.max(MIN_STABLE_MILLIS, 2 * interval);
    }

    /// False once an operator has cleared them.
    private static boolean remembersFailures(Group group) {
        return !group.failovers().isEmpty() || group.resources().values().stream()
                .anyMatch(resource -> !resource.restarts().isEmpty() || resource.failure().isPresent());
    }

    private static long time(Operation operation) {
        return operation.course().started().clusterTime();
    }
}
