package io.fci.cli.output;

import io.fci.v1.ClusterHealth;
import io.fci.v1.Problem;

/// The exit codes of monitoring plug-ins.
public enum CheckCode {
    OK(0), WARNING(1), CRITICAL(2), UNKNOWN(3);

    private final int number;

    CheckCode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    public static CheckCode of(ClusterHealth health) {
        return switch (health.getVerdict()) {
            case VERDICT_OK -> OK;
            case VERDICT_DEGRADED -> health.getSeverity() == Problem.Severity.SEVERITY_WARNING ? WARNING : CRITICAL;
            case VERDICT_NO_QUORUM -> CRITICAL;
            case VERDICT_UNKNOWN, VERDICT_UNSPECIFIED, UNRECOGNIZED -> UNKNOWN;
        };
    }
}
