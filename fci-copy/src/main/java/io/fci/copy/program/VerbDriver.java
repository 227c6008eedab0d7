package io.fci.copy.program;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyDriver;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.CopyObservation;
import io.fci.copy.driver.ServerProcess;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.FinalPosition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Brings a server to its goal with [DriverVerbs], one at a time.
public final class VerbDriver implements CopyDriver {
    private static final long RETRY_MILLIS = 1_000;

    private final DriverVerbs verbs;
    private final CopyObservation seen;
    private final Runnable wake;
    private final ServerProcess server;
    private Optional<Running> running = Optional.empty();
    /// What the last verbs have achieved; empty if that is unknown.
    private Optional<CopyGoal.Task> achieved = Optional.empty();
    private Optional<CopyGoal.Follow> stale = Optional.empty();
    private boolean answered;
    private boolean promoted;
    private boolean asynchronous;
    private Optional<CopyPosition> fork = Optional.empty();
    private boolean acknowledged;
    /// Of the last primary that this process has been, or has received from.
    private long term;
    private long retryAt;
    private String problem = "";

    /// @param task for which it was started
    /// @param job returns what the driver's thread does afterwards
    private record Running(CopyGoal.Task task, BackgroundJob<Runnable> job) {}

    private VerbDriver(DriverVerbs verbs, List<String> command, CopyObservation seen, Runnable wake)
            throws CopyFailure {
        this.verbs = verbs;
        this.seen = seen;
        this.wake = wake;
        this.server = new ServerProcess("its server",
                Stream.concat(command.stream(), verbs.serverArguments().stream()).toList(), wake);
    }

    /// @param arguments the length of the driver's command, that command, and the server's
    public static VerbDriver of(List<String> arguments, String node, LongSupplier monotonicNanos, CopyObservation seen,
            Runnable wake) throws CopyFailure, IOException {
        int end = 1 + Integer.parseInt(arguments.getFirst());
        var driver = arguments.subList(1, end);
        var verbs = driver.equals(List.of("redis")) ? new RedisVerbs(node, monotonicNanos) : new ProgramVerbs(driver);
        return new VerbDriver(verbs, arguments.subList(end, arguments.size()), seen, wake);
    }

    @Override
    public long step(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure {
        server.requireAlive();
        verbs.open(goal);
        if (!promoted && seen.run.equals(goal.retiredRun())) {
            seen.run = CopyObservation.randomId();
        }
        var lead = seen.lead(goal);
        var task = goal.task() instanceof CopyGoal.Lead && lead.isEmpty() ? new CopyGoal.Seal() : goal.task();
        collect(task, now);
        var report = status();
        if (report.isEmpty()) {
            return IDLE_MILLIS;
        }
        observe(report.get(), task);
        if (running.isEmpty() && now >= retryAt) {
            next(goal, task)
                    .ifPresent(work -> running = Optional.of(new Running(task, new BackgroundJob<>(work, wake))));
        }
        return lead.isPresent() && !acknowledged ? BUSY_MILLIS : IDLE_MILLIS;
    }

    /// A server that is starting or being rebuilt need not answer.
    private Optional<DriverVerbs.Report> status() throws IOException, InterruptedException {
        try {
            var report = verbs.status();
            answered = true;
            seen.volume = verbs.directory();
            return Optional.of(report);
        } catch (IOException e) {
            if (answered && !isRebuilding()) {
                throw e;
            }
            seen.note = "it does not answer yet: " + e.getMessage();
            return Optional.empty();
        }
    }

    private boolean isRebuilding() {
        return running.isPresent() && seen.phase == CopyReport.Phase.CLONING;
    }

    private void collect(CopyGoal.Task task, long now) throws InterruptedException, CopyFailure {
        if (running.isEmpty()) {
            return;
        }
        var job = running.get().job();
        if (!job.isDone()) {
            if (seen.phase == CopyReport.Phase.CLONING && !running.get().task().equals(task)) {
                job.cancel();
                running = Optional.empty();
            }
            return;
        }
        running = Optional.empty();
        try {
            job.result().run();
            problem = "";
        } catch (IOException e) {
            if (promoted) {
                throw new CopyFailure(e.getMessage());
            }
            problem = e.getMessage();
            retryAt = now + RETRY_MILLIS;
        }
    }

    private void observe(DriverVerbs.Report report, CopyGoal.Task task) throws CopyFailure {
        if (running.isEmpty() && report.primary() != promoted) {
            throw new CopyFailure(promoted
                    ? "its server is no longer the primary"
                    : "its server is a primary, although FCI has not promoted it");
        }
        boolean rebuilding = isRebuilding();
        if (achieved.orElse(null) instanceof CopyGoal.Follow primary && report.connected()) {
            term = primary.term();
        }
        // A restarted copy is behind from its first report on, and not only once it has tried to connect.
        boolean detached = achieved.orElse(null) instanceof CopyGoal.Follow && !report.connected()
                || task instanceof CopyGoal.Follow && term == 0 && !report.dataId().isEmpty();
        seen.dataId = rebuilding ? "" : report.dataId();
        seen.position = new CopyPosition(term, report.offset());
        seen.enter(rebuilding
                ? CopyReport.Phase.CLONING
                : promoted
                        ? CopyReport.Phase.PRIMARY
                        : seen.dataId.isEmpty() ? CopyReport.Phase.EMPTY : CopyReport.Phase.STANDBY);
        seen.catchingUp = seen.phase == CopyReport.Phase.STANDBY && task instanceof CopyGoal.Follow
                && (detached || !problem.isEmpty());
        seen.note = problem.isEmpty() && (detached || rebuilding && !report.connected())
                ? "it does not stream from the primary; if this lasts, see the server's log"
                : verbs.rebuildProblem().filter(_ -> rebuilding).orElse(problem);
        if (running.isEmpty() && achieved.orElse(null) instanceof CopyGoal.Seal && !seen.dataId.isEmpty()) {
            seen.offer = Optional.of(new CopyReport.Offer(seen.position, term));
        }
        if (achieved.orElse(null) instanceof CopyGoal.Lead lead) {
            observePrimary(lead, report);
        }
    }

    private void observePrimary(CopyGoal.Lead lead, DriverVerbs.Report report) {
        fork = fork.or(() -> Optional.of(new CopyPosition(0, report.offset())));
        var followers = new TreeMap<String, CopyStatus.Follower>();
        report.followers().forEach((id, offset) -> followers.put(id, new CopyStatus.Follower(offset, offset)));
        long least = lead.set().dataIds().stream().mapToLong(id -> report.followers().getOrDefault(id, -1L)).min()
                .orElse(Long.MAX_VALUE);
        acknowledged |= least >= fork.orElseThrow().offset();
        seen.commitsWait = least < report.offset();
        seen.primary = Optional.of(new CopyStatus.Primary(lead.epoch(), fork.orElseThrow(), lead.set().version(),
                acknowledged, false, true, followers));
    }

    private Optional<Callable<Runnable>> next(CopyGoal goal, CopyGoal.Task task) {
        if (promoted && !(task instanceof CopyGoal.Lead)) {
            return demote();
        }
        if (goal.adopt() && seen.dataId.isEmpty()) {
            return verb(verbs::adopt, () -> {});
        }
        if (task instanceof CopyGoal.Follow primary && (seen.dataId.isEmpty() || seen.dataId.equals(goal.discard())
                || stale.equals(Optional.of(primary)))) {
            seen.enter(CopyReport.Phase.CLONING);
            return verb(() -> verbs.rebuild(primary), () -> stale = Optional.empty());
        }
        if (achieved.equals(Optional.of(task))) {
            return Optional.empty();
        }
        return task instanceof CopyGoal.Lead lead ? lead(lead) : follow(task);
    }

    private Optional<Callable<Runnable>> demote() {
        long ending = term;
        boolean needsEnd = asynchronous;
        achieved = Optional.empty();
        return Optional.of(() -> {
            verbs.demote();
            var end = needsEnd
                    ? Optional.of(
                            new FinalPosition(new CopyPosition(ending, verbs.status().offset()), verbs.persistence()))
                    : Optional.<FinalPosition>empty();
            return () -> {
                promoted = false;
                acknowledged = false;
                fork = Optional.empty();
                seen.run = CopyObservation.randomId();
                seen.end = end;
            };
        });
    }

    /// The set comes first, so that no commit of the new primary returns without it.
    private Optional<Callable<Runnable>> lead(CopyGoal.Lead lead) {
        boolean promotes = !promoted;
        promoted = true;
        term = lead.term();
        asynchronous = lead.set().asynchronous();
        achieved = achieved.filter(CopyGoal.Lead.class::isInstance);
        return Optional.of(() -> {
            if (!lead.set().asynchronous()) {
                verbs.waitFor(lead.set().dataIds());
            }
            if (promotes) {
                verbs.promote(lead.term());
            }
            var end = lead.set().asynchronous()
                    ? Optional.of(FinalPosition.unknown(lead.term(), verbs.persistence()))
                    : Optional.<FinalPosition>empty();
            return () -> {
                achieved = Optional.of(lead);
                seen.end = end;
            };
        });
    }

    private Optional<Callable<Runnable>> follow(CopyGoal.Task task) {
        var primary = task instanceof CopyGoal.Follow follow ? Optional.of(follow) : Optional.<CopyGoal.Follow>empty();
        achieved = Optional.empty();
        seen.offer = Optional.empty();
        return Optional.of(() -> verbs.follow(primary) ? () -> achieved = Optional.of(task) : () -> stale = primary);
    }

    private interface Verb {
        void run() throws IOException, InterruptedException;
    }

    private Optional<Callable<Runnable>> verb(Verb verb, Runnable afterwards) {
        achieved = Optional.empty();
        seen.offer = Optional.empty();
        return Optional.of(() -> {
            verb.run();
            return afterwards;
        });
    }

    @Override
    public void stop() throws InterruptedException {
        if (running.isPresent()) {
            running.get().job().cancel();
        }
        server.handle().destroy();
        server.awaitExit();
    }
}
