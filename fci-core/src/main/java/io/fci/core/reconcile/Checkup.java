package io.fci.core.reconcile;

import io.fci.core.command.Command.Report;
import io.fci.core.state.HealthCheck;
import io.fci.core.state.ResourceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What one process has answered to its health checks since it was started, and what follows: a pure stepper, which is told answers and
/// the time, and says when to ask what.
///
/// It is ready when every check is passed. From then on one that is not passed so often in a row as it says is a failure. One that was never
/// passed is none, as only one that came while the process runs can be so: a mistake in it must not end what serves.
final class Checkup {
    /// While it is not ready, clients wait for it: it is asked often at first, and then ever more rarely, so that no more than an eighth of
    /// its time to start is lost.
    private static final long LEAST_PAUSE = 50;
    private static final long MOST_PAUSE = 1_000;
    private static final int SHARE = 8;

    /// Everything that is told is written to the disks of all nodes.
    private static final long TOLD_AFTER = 1_000;
    private static final long TOLD_AGAIN = 10_000;
    /// For so long after another process took over what it says of itself is asked and told as soon as it may be.
    private static final long CHANGING = 3_000;
    private static final int MOST_WORDS = 500;

    private final long started;
    private List<Series> all = List.of();
    private boolean ready;
    private Optional<Told> told = Optional.empty();
    private long changesUntil = Long.MIN_VALUE;

    /// @param status what the process said itself
    private record Told(Report.Checked what, Optional<String> status, long at) {}

    /// The answers to one check.
    ///
    /// @param passed whether it ever was
    /// @param missed how often in a row it was not passed
    /// @param words of the last answer; empty: there was none yet
    private record Series(HealthCheck check, boolean passed, int missed, Optional<String> words, long next) {
        boolean well() {
            return passed && missed == 0;
        }

        boolean saysItself() {
            return check.way() instanceof HealthCheck.Itself;
        }
    }

    /// @param started when the start of the process began
    Checkup(long started) {
        this.started = started;
    }

    /// It was asked by an earlier daemon, and passed these.
    void resume(List<HealthCheck> passed, boolean online, long now) {
        all = passed.stream().map(check -> new Series(check, true, 0, Optional.empty(), now)).toList();
        ready = online;
        // What the log knows of it is of some time ago.
        told = Optional.of(new Told(new Report.Checked(false, ""), Optional.empty(), now));
    }

    /// The specification with those checks only that were ever passed.
    ResourceSpec passedOf(ResourceSpec spec) {
        if (all.isEmpty() && spec.checks().isEmpty()) {
            return spec;
        }
        // What it says itself follows from what it is.
        var passed = all.stream().filter(Series::passed).map(Series::check)
                .filter(check -> !(check.way() instanceof HealthCheck.Itself)).toList();
        return passed.equals(spec.checks())
                ? spec
                : new ResourceSpec(spec.name(), spec.dependsOn(), spec.policy(), spec.kind(), passed, spec.probe());
    }

    /// What is asked from now on. Of a check that stays what it was, all is remembered.
    void expect(List<HealthCheck> checks, long now) {
        if (all.isEmpty() && checks.isEmpty()) {
            return;
        }
        if (!checks.equals(all.stream().map(Series::check).toList())) {
            all = checks.stream().map(check -> all.stream().filter(old -> old.check().equals(check)).findFirst()
                    .orElseGet(() -> new Series(check, false, 0, Optional.empty(), now))).toList();
        }
    }

    /// Another process is the main one from now on.
    void handedOver(long now) {
        changesUntil = now + CHANGING;
        all = all.stream().map(series -> series.saysItself()
                ? new Series(series.check(), series.passed(), series.missed(), series.words(), now)
                : series).toList();
    }

    /// Which check is to be asked first.
    Optional<HealthCheck> due() {
        return first().map(Series::check);
    }

    /// When that is.
    Optional<Long> next() {
        return first().map(Series::next);
    }

    private Optional<Series> first() {
        return all.stream().min((a, b) -> Long.compare(a.next(), b.next()));
    }

    /// What an answer makes of the process.
    enum Verdict {
        /// It is not ready yet.
        AWAITED,
        /// It is online, whether or not every check is passed at the moment.
        SERVES, FAILED
    }

    /// A check that is not asked any more says nothing.
    Verdict heard(HealthCheck check, boolean passed, String words, long now) {
        var next = new ArrayList<Series>();
        boolean failed = false;
        for (var series : all) {
            if (series.check().equals(check)) {
                var after = after(series, passed, words, now);
                failed |= ready && after.passed() && after.missed() >= check.failures()
                        && now - started >= check.graceMillis();
                next.add(after);
            } else {
                next.add(series);
            }
        }
        all = List.copyOf(next);
        ready |= isWell();
        return failed ? Verdict.FAILED : ready ? Verdict.SERVES : Verdict.AWAITED;
    }

    private Series after(Series series, boolean passed, String words, long now) {
        var check = series.check();
        // Whether it is more than one lost answer is to be known soon.
        long pause = !ready
                // What it says itself was awaited already.
                ? series.saysItself()
                        ? LEAST_PAUSE
                        : Math.clamp((now - started) / SHARE, LEAST_PAUSE, MOST_PAUSE)
                : (passed || !series.passed()) && !(series.saysItself() && now < changesUntil) ? check.intervalMillis() : Math.min(check.intervalMillis(), MOST_PAUSE);
        return new Series(check, passed || series.passed(), passed ? 0 : series.missed() + 1, Optional.of(words),
                now + pause);
    }

    /// Whether everything was passed once, or nothing is asked.
    boolean isReady() {
        return ready || all.isEmpty();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    private boolean isWell() {
        return all.stream().allMatch(Series::well);
    }

    /// The check that matters, and what it answered last.
    String words() {
        var unwell = all.stream().filter(series -> !series.well()).toList();
        var shown = unwell.isEmpty() ? all : unwell;
        var words = String.join("; ", shown.stream().map(series -> series.words().orElse(series.check().way().words()
                + " has not run yet")
                + (ready && series.passed() && series.missed() > 0 && series.check().failures() > 1
                        ? " (" + series.missed() + " of " + series.check().failures() + ")"
                        : "")).toList());
        return words.length() <= MOST_WORDS ? words : words.substring(0, MOST_WORDS - 3) + "...";
    }

    /// What is to be told of a process that is online.
    Report.Online online(long now) {
        if (all.isEmpty()) {
            return new Report.Online();
        }
        told = Optional.of(new Told(new Report.Checked(isWell(), words()), status(), now));
        return new Report.Online(Optional.of(words()));
    }

    private Optional<String> status() {
        return all.stream().filter(Series::saysItself)
                .flatMap(series -> series.words().stream()).findFirst();
    }

    /// What the log is to be told now, which is to be told then: that something changed, and now and then how it stands.
    Optional<Report.Checked> news(long now) {
        var checked = new Report.Checked(isWell(), words());
        boolean isNews = told.map(last -> now - last.at() >= (last.what().well() == checked.well() && now >= changesUntil
                ? TOLD_AGAIN
                : TOLD_AFTER) && !last.what().equals(checked)
                && !(last.what().well() && checked.well() && last.status().equals(status())))
                .orElse(!checked.well() && now - started >= TOLD_AFTER);
        if (!isNews) {
            return Optional.empty();
        }
        told = Optional.of(new Told(checked, status(), now));
        return Optional.of(checked);
    }
}
