package io.fci.validate;

import io.fci.consensus.ratis.storage.DiskProbe;
import io.fci.core.validate.CheckResult;
import io.fci.core.validate.MachineChecks;
import io.fci.core.validate.TimingBudget;
import io.fci.time.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Times a few synchronous writes in the data directory. Thread-safe.
final class DiskLatency {
    private static final int MIN_SAMPLES = 3;
    private static final int MAX_SAMPLES = 11;
    private static final Duration TIME = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration STALLED = Duration.ofSeconds(5);

    private final DiskProbe probe;
    private final Clock clock;

    DiskLatency(Path directory, Clock clock) {
        this.probe = new DiskProbe(directory);
        this.clock = clock;
    }

    List<CheckResult> measure(MachineChecks checks, TimingBudget timing) throws InterruptedException {
        var samples = new ArrayList<Long>();
        long free = 0;
        long end = clock.monotonicNanos() + TIME.toNanos();
        try {
            // A write that hangs keeps its thread, so repeated runs must not add more.
            if (!probe.awaitEnd(STALLED)) {
                throw new TimeoutException();
            }
            while (samples.size() < MIN_SAMPLES || (samples.size() < MAX_SAMPLES && clock.monotonicNanos() - end < 0)) {
                long start = clock.monotonicNanos();
                free = probe.attempt().get(STALLED.toMillis(), TimeUnit.MILLISECONDS);
                samples.add(clock.monotonicNanos() - start);
                Thread.sleep(PAUSE);
            }
        } catch (TimeoutException e) {
            return checks.diskFailed("a write did not finish within " + STALLED.toSeconds() + " s");
        } catch (ExecutionException e) {
            return checks.diskFailed(String.valueOf(e.getCause()));
        }
        return checks.disk(samples, free, timing);
    }
}
