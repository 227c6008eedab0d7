package io.fci.cli.output;

import io.fci.v1.ValidationResult;
import io.fci.v1.ValidationResult.Verdict;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The text of `fci validate`: problems with their remedies, what was skipped and why, and one line of totals.
///
/// @param results the worst first
public record ValidationScreen(List<ValidationResult> results) {
    private static final String INDENT = " ".repeat(9);

    /// @param all also lists each passed and skipped result
    public List<String> lines(boolean all) {
        var lines = new ArrayList<String>();
        var listed = results.stream().filter(result -> all || isProblem(result)).toList();
        for (int i = 0; i < listed.size(); i++) {
            var result = listed.get(i);
            lines.add(label(result.getVerdict()) + result.getCheck() + "  " + result.getSubject() + ": "
                    + result.getMessage() + number(result));
            boolean repeated = i + 1 < listed.size() && listed.get(i + 1).getRemedy().equals(result.getRemedy());
            if (!result.getRemedy().isEmpty() && !repeated) {
                lines.add(INDENT + "Remedy: " + result.getRemedy());
            }
        }
        if (!all) {
            results.stream().filter(ValidationScreen::isSkipped)
                    .collect(Collectors.groupingBy(ValidationResult::getMessage, LinkedHashMap::new,
                            Collectors.toList()))
                    .forEach((reason, skipped) -> lines.add(label(Verdict.VERDICT_SKIPPED)
                            + distinct(skipped, ValidationResult::getCheck) + ": " + reason));
        }
        if (!lines.isEmpty()) {
            lines.add("");
        }
        long failures = count(Verdict.VERDICT_FAILURE);
        long warnings = count(Verdict.VERDICT_WARNING);
        lines.add((failures > 0 ? "FAILED" : warnings > 0 ? "WARNING" : "OK") + "  " + count(Verdict.VERDICT_PASS)
                + " passed, " + failures + " failed, " + warnings + (warnings == 1 ? " warning, " : " warnings, ")
                + results.stream().filter(ValidationScreen::isSkipped).count() + " skipped");
        return lines;
    }

    private long count(Verdict verdict) {
        return results.stream().filter(result -> result.getVerdict() == verdict).count();
    }

    private static boolean isProblem(ValidationResult result) {
        return result.getVerdict() == Verdict.VERDICT_FAILURE || result.getVerdict() == Verdict.VERDICT_WARNING;
    }

    private static boolean isSkipped(ValidationResult result) {
        return !isProblem(result) && result.getVerdict() != Verdict.VERDICT_PASS;
    }

    private static String distinct(List<ValidationResult> results, Function<ValidationResult, String> field) {
        return results.stream().map(field).distinct().collect(Collectors.joining(", "));
    }

    private static String label(Verdict verdict) {
        return switch (verdict) {
            case VERDICT_FAILURE -> "FAILURE  ";
            case VERDICT_WARNING -> "WARNING  ";
            case VERDICT_PASS -> "PASS     ";
            case VERDICT_SKIPPED, VERDICT_UNSPECIFIED, UNRECOGNIZED -> "SKIPPED  ";
        };
    }

    private static String number(ValidationResult result) {
        var unit = result.getValue() == 1 ? result.getUnit().replaceFirst("(?<=...)s$", "") : result.getUnit();
        return result.hasValue()
                ? " (" + (plain(result.getValue()) + " " + unit).strip() + ", limit "
                        + plain(result.getLimit()) + ")"
                : "";
    }

    private static String plain(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
}
