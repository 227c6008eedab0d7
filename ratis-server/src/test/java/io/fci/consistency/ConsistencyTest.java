package io.fci.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs one plan with a fixed seed, or plans with fresh seeds for `-Dconsistency.minutes`.
@Tag("thorough")
class ConsistencyTest {
    private static final long DEFAULT_SEED = 1;

    /// Replaces the default timeout, which a long run would exceed. Every wait inside has its own bound.
    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void generatedHistoriesAreConsistent(@TempDir Path data) {
        var duration = Duration.ofMinutes(Long.parseLong(System.getProperty("consistency.minutes", "0")));
        long seed = Long.parseLong(System.getProperty("consistency.seed",
                Long.toString(duration.isZero() ? DEFAULT_SEED : ThreadLocalRandom.current().nextLong(1L << 40))));
        long start = System.nanoTime();
        var counts = new RunCounts();
        do {
            check(seed, data.resolve(Long.toString(seed)), counts);
            seed++;
        } while (System.nanoTime() - start < duration.toNanos());
        System.out.println("consistency: no violation in " + counts);
        assertThat(counts.missing()).as("faults and outcomes that never occurred in %s", counts).isEmpty();
    }

    private static void check(long seed, Path data, RunCounts counts) {
        var replay = "seed " + seed + " failed\nreplay: ./scripts/dev consistency --seed " + seed;
        ConsistencyRun.Recording recording;
        try {
            recording = ConsistencyRun.record(RunPlan.of(seed), data);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(replay, e);
        }
        var problems = recording.problems();
        if (!problems.isEmpty()) {
            throw new AssertionError(replay + "\n" + String.join("\n", problems) + "\nFaults:\n"
                    + recording.faults().stream().map(fault -> "  " + fault + "\n").collect(Collectors.joining()));
        }
        counts.add(recording);
        System.out.println("consistency: seed " + seed + " passed with " + recording.calls().size() + " calls");
    }
}
