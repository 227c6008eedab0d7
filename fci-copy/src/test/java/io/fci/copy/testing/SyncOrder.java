package io.fci.copy.testing;

import static io.fci.copy.testing.DiskStep.Operation.DELETE;
import static io.fci.copy.testing.DiskStep.Operation.LINK;
import static io.fci.copy.testing.DiskStep.Operation.RENAME;
import static io.fci.copy.testing.DiskStep.Operation.SYNC;
import static io.fci.copy.testing.DiskStep.Operation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeSet;

/// Checks that a power cut cannot reorder a driver's renames, links and removals of an ID. The images of a crash do not
/// show this, because they include what has not been synced.
final class SyncOrder {
    private SyncOrder() {}

    static void check(List<DiskStep> steps) {
        var unsynced = new TreeSet<String>();
        for (int i = 0; i < steps.size(); i++) {
            var step = steps.get(i);
            if (step.operation() == SYNC) {
                unsynced.remove(step.path());
            } else if (step.operation() == WRITE) {
                unsynced.add(step.path());
            } else if (step.isByDriver()
                    && (step.operation() == RENAME || step.operation() == LINK || removesId(step))) {
                assertThat(unsynced).as("not synced before %s", step).doesNotContain(step.path());
                assertThat(syncedNext(steps.subList(i + 1, steps.size()))).as("synced after %s", step)
                        .contains(parent(step.path()), parent(step.target()));
            }
        }
    }

    /// A deeper file is in a work directory, where it is no ID.
    private static boolean removesId(DiskStep step) {
        return step.is(DELETE, "([^/]+/)?fci\\.copy");
    }

    private static List<String> syncedNext(List<DiskStep> later) {
        return later.stream().filter(DiskStep::isByDriver).takeWhile(step -> step.operation() == SYNC)
                .map(DiskStep::path).toList();
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }
}
