package io.fci.acceptance.bench;

import java.util.Collections;
import java.util.List;

/// Whether a quantity grew during a soak. The first half of the samples is warm-up. The first and the last window after
/// it are compared by their minima, which ignore bursts and whatever a compaction releases.
record Trend(long early, long late, Verdict verdict) {
    /// Two windows of warm-up, and the two that are compared.
    static final int MIN_WINDOWS = 4;

    enum Verdict {
        STEADY, GROWS, TOO_SHORT
    }

    /// @param samples at least one
    /// @param window a number of samples that spans a compaction
    /// @param allowance the largest rise that is not growth
    static Trend of(List<Long> samples, int window, long allowance) {
        int count = samples.size();
        int width = Math.clamp(count / MIN_WINDOWS, 1, window);
        long early = Collections.min(samples.subList(count / 2, count / 2 + width));
        long late = Collections.min(samples.subList(count - width, count));
        return between(early, late, allowance, count >= MIN_WINDOWS * window);
    }

    static Trend between(long early, long late, long allowance, boolean longEnough) {
        if (!longEnough) {
            return new Trend(early, late, Verdict.TOO_SHORT);
        }
        return new Trend(early, late, late - early > allowance ? Verdict.GROWS : Verdict.STEADY);
    }
}
