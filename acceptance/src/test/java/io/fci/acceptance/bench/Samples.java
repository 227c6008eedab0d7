package io.fci.acceptance.bench;

import java.util.Locale;
import java.util.stream.DoubleStream;

/// Measured values of one quantity; there is at least one.
final class Samples {
    private final double[] sorted;

    Samples(DoubleStream values) {
        sorted = values.sorted().toArray();
        if (sorted.length == 0) {
            throw new AssertionError("nothing was measured");
        }
    }

    int count() {
        return sorted.length;
    }

    double median() {
        return (sorted[(count() - 1) / 2] + sorted[count() / 2]) / 2;
    }

    double min() {
        return sorted[0];
    }

    double max() {
        return sorted[count() - 1];
    }

    /// By nearest rank.
    double p99() {
        return percentile(99);
    }

    private double percentile(int percent) {
        return sorted[Math.ceilDiv(count() * percent, 100) - 1];
    }

    String summaryWithP90() {
        return "**%s** / %s / %s (%d)".formatted(figure(median()), figure(percentile(90)), figure(percentile(100)),
                count());
    }

    String summary() {
        return count() == 1
                ? figure(median())
                : "%s / **%s** / %s (%d)".formatted(figure(sorted[0]), figure(median()), figure(sorted[count() - 1]),
                        count());
    }

    static String figure(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == 0 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f", value);
    }
}
