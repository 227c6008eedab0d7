package io.fci.core.validate;

import java.util.Optional;

/// The result of one check for one subject.
///
/// @param message what was found, or why the check was skipped
/// @param remedy empty unless the verdict is a warning or a failure
public record CheckResult(CheckId check, String subject, Verdict verdict, String message, Optional<Measure> measure,
        String remedy) {
    private static final int MAX_TEXT = 600;

    /// The worst first.
    public enum Verdict {
        FAILURE, WARNING, SKIPPED, PASS
    }

    /// @param limit the one that `value` violates; for a pass, the nearest one
    public record Measure(double value, double limit, String unit) {}

    public CheckResult {
        // Messages quote the output of fence agents and errors of peers.
        message = shorten(message, MAX_TEXT).replaceAll("\\p{Cc}", " ");
    }

    public CheckResult measured(double value, double limit, String unit) {
        return new CheckResult(check, subject, verdict, message,
                Optional.of(new Measure(rounded(value), rounded(limit), unit)), remedy);
    }

    static String shorten(String text, int length) {
        return text.codePointCount(0, text.length()) <= length
                ? text
                : text.substring(0, text.offsetByCodePoints(0, length - 3)) + "...";
    }

    private static double rounded(double number) {
        return Math.round(number * 100) / 100.0;
    }
}
