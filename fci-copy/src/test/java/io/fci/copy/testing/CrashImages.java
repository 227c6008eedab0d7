package io.fci.copy.testing;

import static io.fci.copy.testing.DiskStep.Operation.CHMOD;
import static io.fci.copy.testing.DiskStep.Operation.DELETE;
import static io.fci.copy.testing.DiskStep.Operation.LINK;
import static io.fci.copy.testing.DiskStep.Operation.RENAME;
import static io.fci.copy.testing.DiskStep.Operation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.function.Executable;

/// Records what a crash would leave on a copy's disk at each step of an action, to continue from each such image.
///
/// The steps are the file operations that the action really performs. There is an image before and after each of the
/// driver's, and after each rename of a server or a tool. The rest, and the deletion of a tree, is sampled.
public final class CrashImages {
    /// Of a series of bulk steps, the 1st, the 16th, the 256th and so on are interrupted.
    private static final int SAMPLE_BITS = 4;
    private static final Duration RECORDING_LIMIT = Await.LIMIT.multipliedBy(4);

    private final TestCopy copy;
    private final Predicate<String> isTransient;
    private final List<DiskStep> steps = new ArrayList<>();
    private final Map<String, Integer> series = new HashMap<>();
    /// By the listing of their files, so that a step without an effect adds none.
    private final Map<List<String>, Image> images = new LinkedHashMap<>();
    private boolean imageIsDue = true;

    private record Image(String moment, Path directory) {}

    private CrashImages(TestCopy copy, String transientFiles) {
        this.copy = copy;
        this.isTransient = Pattern.compile(transientFiles).asMatchPredicate();
    }

    /// Also checks that the driver's steps would survive a power cut in their order.
    ///
    /// @param transientFiles a pattern for the paths that every start discards or writes again
    public static CrashImages record(TestCopy copy, String transientFiles, Executable action) throws Throwable {
        var recorded = new CrashImages(copy, transientFiles);
        try (var _ = copy.monitor(recorded::observe)) {
            Await.withLimit(RECORDING_LIMIT, action);
            copy.crash();
        }
        recorded.takeImage("at the end");
        assertThat(recorded.steps).as("the recorded steps").anyMatch(DiskStep::isByDriver);
        SyncOrder.check(recorded.steps);
        return recorded;
    }

    public List<DiskStep> steps() {
        return List.copyOf(steps);
    }

    /// Runs the check once for each image, with the copy stopped and the image on its disk.
    public void forEach(Executable check) throws IOException, InterruptedException {
        for (var image : images.values()) {
            copy.restore(image.directory());
            System.out.println(copy + " crashed " + image.moment());
            assertDoesNotThrow(check, "after a crash " + image.moment());
        }
    }

    private boolean observe(DiskStep step) throws IOException, InterruptedException {
        if (!isTransient.test(step.target())) {
            if (imageIsDue || step.isByDriver() && !isBulk(step)) {
                takeImage(steps.isEmpty() ? "at the beginning" : "after " + steps.getLast());
            }
            if (step.isByDriver() && !isBulk(step)) {
                series.clear();
            }
            imageIsDue = !isBulk(step) || isSampled(step);
            steps.add(step);
        }
        return false;
    }

    private boolean isBulk(DiskStep step) {
        if (!step.isByDriver()) {
            return step.operation() != RENAME && step.operation() != LINK;
        }
        return step.operation() == DELETE && !steps.isEmpty() && steps.getLast().operation() == DELETE
                && steps.getLast().isByDriver();
    }

    private boolean isSampled(DiskStep step) {
        // A program's first deletion and its first sync each begin a phase of its work.
        var kind = step.operation() == CHMOD ? WRITE : step.operation();
        int number = series.merge(step.program() + " " + kind, 1, Integer::sum);
        return Integer.bitCount(number) == 1 && Integer.numberOfTrailingZeros(number) % SAMPLE_BITS == 0;
    }

    private void takeImage(String moment) throws IOException, InterruptedException {
        var listing = Installation.run("find", copy.disk, "-type", "f", "-printf", "%P\\t%s %T@\\n", "-o", "-printf",
                "%P\\t%m\\n").lines().filter(line -> !isTransient.test(line.split("\t", 2)[0])).sorted().toList();
        if (!images.containsKey(listing)) {
            images.put(listing, new Image(moment, copy.snapshot()));
        }
    }
}
