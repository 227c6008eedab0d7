package io.fci.core.validate;

import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckResult.Verdict;
import java.util.List;

/// Judges the UDP path from one node's guard to another's, from the traffic that the guard sends anyway. Every
/// observation is a round trip, so a fault in one direction shows in both.
public record LeaseChecks(NodeName from, NodeName to, int port) {
    private static final long MIN_SILENCE_MILLIS = 1_000;
    /// Standard deviations by which the loss must exceed its limit, because a short run has few samples.
    private static final double CONFIDENCE = 2;

    /// For a node that holds a lease.
    ///
    /// @param missed renewals that were not acknowledged when the next was due
    /// @param silentMillis since the last acknowledgement
    /// @param peerIsUp a node that is down acknowledges nothing, even if its port is open
    public List<CheckResult> renewing(long sent, long missed, long silentMillis, boolean peerIsUp,
            TimingBudget timing) {
        long limit = Math.max(MIN_SILENCE_MILLIS, timing.leaseMillis());
        if (silentMillis > limit) {
            return peerIsUp
                    ? List.of(blocked().measured((double) silentMillis, (double) limit, "ms"), lossUnknown())
                    : unknown(to + " is down and acknowledges no renewals");
        }
        return List.of(CheckId.LEASE_PORT.pass(subject(), "time since the last acknowledgement from UDP port " + port)
                .measured((double) silentMillis, (double) limit, "ms"), loss(Math.max(sent, missed), missed, timing));
    }

    /// For a lease that the peer refuses. Its refusals are replies, so the path works.
    public List<CheckResult> refused() {
        var message = "voter " + to + " refuses to renew the lease of " + from;
        return List.of(CheckId.LEASE_PORT.failure(subject(), "UDP port " + port + " answers, but " + message,
                "Wait until " + from + " rejoins by itself; fci status says what it waits for. Restarting FCI on "
                        + from + " also ends the refusal."),
                CheckId.LOSS.skipped(subject(), message));
    }

    /// For a node without a lease, whose guard sends probes instead of renewals.
    public List<CheckResult> probing(boolean answered) {
        return answered
                ? List.of(CheckId.LEASE_PORT.pass(subject(), "UDP port " + port + " answers"),
                        CheckId.LOSS.skipped(subject(), from + " holds no lease"))
                : List.of(blocked(), lossUnknown());
    }

    /// For a guard that reports nothing to its daemon.
    public List<CheckResult> guardSilent() {
        var message = "the guard of " + from + " does not report";
        return List.of(CheckId.LEASE_PORT.failure(subject(), message, "Read the log of " + from + "."),
                CheckId.LOSS.skipped(subject(), message));
    }

    public List<CheckResult> unknown(String reason) {
        return List.of(CheckId.LEASE_PORT.skipped(subject(), reason), CheckId.LOSS.skipped(subject(), reason));
    }

    private CheckResult blocked() {
        return CheckId.LEASE_PORT.failure(subject(), "no answer from UDP port " + port,
                "Check that both nodes are running and have the same cluster key, and allow UDP port " + port
                        + " in both directions.");
    }

    private CheckResult lossUnknown() {
        return CheckId.LOSS.skipped(subject(), "no answer from " + to);
    }

    private CheckResult loss(long sent, long missed, TimingBudget timing) {
        if (sent == 0) {
            return CheckId.LOSS.skipped(subject(), "no renewal was due during the measurement");
        }
        double limit = timing.maxLoss();
        double loss = (double) missed / sent;
        Verdict verdict;
        if (missed > 2 && loss > limit + CONFIDENCE * StrictMath.sqrt(limit * (1 - limit) / sent)) {
            verdict = Verdict.FAILURE;
        } else {
            verdict = missed > 1 || loss > limit ? Verdict.WARNING : Verdict.PASS;
        }
        return CheckId.LOSS.result(verdict, subject(), missed + " of " + sent + " lease renewals were lost or late",
                "Look for a faulty or saturated link and for a rate limit on UDP port " + port
                        + ", or choose a slower lease profile.")
                .measured(100 * loss, 100 * limit, "%");
    }

    private String subject() {
        return PathChecks.subject(from, to);
    }
}
