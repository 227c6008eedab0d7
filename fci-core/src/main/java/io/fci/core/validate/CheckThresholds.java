package io.fci.core.validate;

import io.fci.core.validate.CheckResult.Verdict;
import java.util.List;

/// The two limits of a number. It is an upper limit if `failure` is above `warning`, and a lower limit otherwise.
record CheckThresholds(double warning, double failure, String unit) {
    CheckResult judge(CheckId check, Object subject, double value, String message, String remedy) {
        return judge(check, subject, value, 0, message, remedy);
    }

    /// @param error of the measurement; a limit counts as violated only by more than this
    CheckResult judge(CheckId check, Object subject, double value, double error, String message, String remedy) {
        double sign = Math.signum(failure - warning);
        if ((value - failure) * sign > error) {
            return check.failure(subject, message, remedy).measured(value, failure, unit);
        }
        var verdict = (value - warning) * sign > error ? Verdict.WARNING : Verdict.PASS;
        return check.result(verdict, subject, message, remedy).measured(value, warning, unit);
    }

    /// The lower median, in milliseconds. A few slow samples on a busy machine do not move it.
    static double medianMillis(List<Long> nanos) {
        return nanos.stream().sorted().toList().get((nanos.size() - 1) / 2) / 1e6;
    }
}
