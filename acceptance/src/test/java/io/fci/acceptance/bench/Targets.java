package io.fci.acceptance.bench;

import io.fci.acceptance.bench.Results.Cell;
import java.util.function.DoublePredicate;

/// A Markdown table that compares medians with the performance targets. A figure that was not measured has no row.
final class Targets {
    private final Results results;
    private final StringBuilder rows = new StringBuilder();

    Targets(Results results) {
        this.results = results;
    }

    void ratioAtMost(String name, Cell measured, Cell reference, double limit) {
        ratio(name, measured, reference, "at most " + Samples.figure(limit), ratio -> ratio <= limit);
    }

    void ratioAtLeast(String name, Cell measured, Cell reference, double limit) {
        ratio(name, measured, reference, "at least " + Samples.figure(limit), ratio -> ratio >= limit);
    }

    void atMost(String name, Cell measured, double limit) {
        results.samples(measured).map(Samples::median).ifPresent(median -> row(name, results.text(measured),
                Samples.figure(limit), Samples.figure(median / limit), "at most 1.00",
                verdict(median <= limit, results.isFlawed(measured))));
    }

    String table() {
        return rows.isEmpty() ? "" : """
                | min / **median** / max (samples) | FCI | reference | ratio of medians | target | result |
                |---|---|---|---|---|---|
                """ + rows;
    }

    private void ratio(String name, Cell measured, Cell reference, String target, DoublePredicate met) {
        results.samples(measured).ifPresent(samples -> {
            var ratio = results.samples(reference).map(other -> samples.median() / other.median());
            boolean flawed = results.isFlawed(measured) || results.isFlawed(reference);
            row(name, results.text(measured), results.text(reference), ratio.map(Samples::figure).orElse("-"), target,
                    ratio.map(value -> verdict(met.test(value), flawed)).orElse("no reference in this run"));
        });
    }

    private static String verdict(boolean met, boolean flawed) {
        return (met ? "met" : "**missed**") + (flawed ? ", with flawed samples" : "");
    }

    private void row(String name, String measured, String reference, String ratio, String target, String result) {
        rows.append("| ").append(String.join(" | ", name, measured, reference, ratio, target, result)).append(" |\n");
        if (!ratio.equals("-")) {
            Results.record("target", name, ratio, target, result);
        }
    }
}
