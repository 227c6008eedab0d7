package io.fci.core.validate;

import io.fci.core.state.NodeName;
import io.fci.core.validate.PathReading.ClockSample;
import java.util.Comparator;
import java.util.List;

/// Compares the clocks of two nodes. Delays only widen the error bounds, so load cannot cause a failure.
public final class ClockChecks {
    private static final CheckThresholds OFFSET = new CheckThresholds(1_000, 60_000, "ms");
    /// The lease protocol allows each of the two clocks an error of 1,000 ppm.
    private static final double MAX_RATE_PPM = 2_000;

    private ClockChecks() {}

    /// Bounds on how much faster the peer's clock runs, in parts per million.
    private record Rate(double low, double high) {
        static Rate of(List<ClockSample> samples) {
            double low = Double.NEGATIVE_INFINITY;
            double high = Double.POSITIVE_INFINITY;
            for (var first : samples) {
                for (var later : samples) {
                    long shortest = later.sentNanos() - first.receivedNanos();
                    if (shortest > 0) {
                        double counted = (double) (later.peerNanos() - first.peerNanos());
                        low = Math.max(low, (counted / (later.receivedNanos() - first.sentNanos()) - 1) * 1e6);
                        high = Math.min(high, (counted / shortest - 1) * 1e6);
                    }
                }
            }
            return new Rate(low, high);
        }

        boolean isExcessive() {
            return low > MAX_RATE_PPM || high < -MAX_RATE_PPM;
        }

        boolean isAcceptable() {
            return low >= -MAX_RATE_PPM && high <= MAX_RATE_PPM;
        }
    }

    /// Whether further samples are unnecessary.
    public static boolean isConclusive(List<ClockSample> samples) {
        var rate = Rate.of(samples);
        return rate.isExcessive() || rate.isAcceptable();
    }

    static CheckResult offset(NodeName from, NodeName to, List<ClockSample> samples) {
        var best = samples.stream().min(Comparator.comparingLong(each -> each.receivedNanos() - each.sentNanos()))
                .orElseThrow();
        double halfTrip = (best.receivedNanos() - best.sentNanos()) / 2e6;
        double offset = best.peerWallMillis() - best.sentWallMillis() - halfTrip;
        var subject = PathChecks.subject(from, to);
        if (halfTrip > OFFSET.warning() / 2 && Math.abs(offset) - halfTrip <= OFFSET.warning()) {
            return CheckId.CLOCK_OFFSET.skipped(subject, to + " answers too slowly to compare the clocks");
        }
        return OFFSET.judge(CheckId.CLOCK_OFFSET, subject, Math.abs(offset), halfTrip,
                "the time of day on " + to + " is " + (offset < 0 ? "behind " : "ahead of ") + from,
                "Synchronise all nodes with the same time source, for example with chrony.");
    }

    static CheckResult rate(NodeName from, NodeName to, List<ClockSample> samples) {
        var subject = PathChecks.subject(from, to);
        var rate = Rate.of(samples);
        if (rate.isExcessive()) {
            boolean faster = rate.low() > MAX_RATE_PPM;
            return CheckId.CLOCK_RATE.failure(subject, "the clock of " + to + " runs at least this much "
                    + (faster ? "faster" : "slower") + " than that of " + from + ", which can cause split-brain",
                    "Check the kernel's clocksource and the hypervisor of both nodes. A time service does not help.")
                    .measured(faster ? rate.low() : -rate.high(), MAX_RATE_PPM, "ppm");
        }
        return rate.isAcceptable()
                ? CheckId.CLOCK_RATE.pass(subject, "the rates of the clocks differ by at most this much")
                        .measured(Math.max(Math.abs(rate.low()), Math.abs(rate.high())), MAX_RATE_PPM, "ppm")
                : CheckId.CLOCK_RATE.skipped(subject, "round trips are too long to measure the rate precisely");
    }
}
