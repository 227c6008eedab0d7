package io.fci.acceptance.bench;

import io.fci.acceptance.bench.Results.Cell;
import java.util.Locale;
import java.util.function.Predicate;

/// A Markdown table that compares figures with their targets. A figure that was not measured has no row.
final class Targets {
    /// How much worse than the earlier release a figure may be.
    private static final double TOLERANCE = 0.1;

    /// The bound of a ratio.
    record Limit(boolean upper, double ratio) {
        static Limit atMost(double ratio) {
            return new Limit(true, ratio);
        }

        static Limit atLeast(double ratio) {
            return new Limit(false, ratio);
        }

        boolean admits(double value) {
            return upper ? value <= ratio : value >= ratio;
        }

        String text() {
            return String.format(Locale.ROOT, "at %s %.2f", upper ? "most" : "least", ratio);
        }
    }

    private final Results results;
    private final StringBuilder rows = new StringBuilder();

    Targets(Results results) {
        this.results = results;
    }

    /// Compares two medians.
    void ratio(String name, Cell measured, Cell reference, Limit limit) {
        results.samples(measured).ifPresent(samples -> results.samples(reference).ifPresentOrElse(
                other -> row(name, measured, results.text(reference), quotient(samples.median(), other.median()),
                        limit, results.isFlawed(reference)),
                () -> add(name, measured, "-", "-", limit, "no reference in this run")));
    }

    /// Compares the worst sample with a fixed value.
    void worst(String name, Cell measured, double reference, Limit limit) {
        results.samples(measured).ifPresent(samples -> row(name, measured, Samples.figure(reference),
                (limit.upper ? samples.max() : samples.min()) / reference, limit, false));
    }

    /// Compares each of the given measures with the earlier release's, wherever that was measured too.
    void againstRelease(Predicate<String> lessIsBetter, Predicate<String> moreIsBetter) {
        for (var cell : results.cells()) {
            var reference = new Cell(cell.measure(), Build.releaseSubject(cell.subject()));
            boolean more = moreIsBetter.test(cell.measure());
            if (results.samples(reference).isPresent() && (more || lessIsBetter.test(cell.measure()))) {
                ratio(cell.measure() + ", against the earlier release", cell, reference,
                        more ? Limit.atLeast(1 - TOLERANCE) : Limit.atMost(1 + TOLERANCE));
            }
        }
    }

    String table() {
        return rows.isEmpty() ? "" : """
                | min / **median** / max (samples) | measured | reference | ratio | target | result |
                |---|---|---|---|---|---|
                """ + rows;
    }

    /// Counts such as lost rows are normally zero on both sides.
    private static double quotient(double measured, double reference) {
        return measured == 0 && reference == 0 ? 1 : measured / reference;
    }

    private void row(String name, Cell measured, String reference, double ratio, Limit limit, boolean flawedReference) {
        var result = (limit.admits(ratio) ? "met" : "**missed**")
                + (flawedReference || results.isFlawed(measured) ? ", with flawed samples" : "");
        add(name, measured, reference, String.format(Locale.ROOT, "%.3f", ratio), limit, result);
    }

    private void add(String name, Cell measured, String reference, String ratio, Limit limit, String result) {
        var row = String.join(" | ", measured.subject() + ": " + name, results.text(measured), reference, ratio,
                limit.text(), result);
        rows.append("| ").append(row).append(" |\n");
        Results.record("target", measured.measure(), measured.subject(), row);
    }
}
