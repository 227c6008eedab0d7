package io.fci.copy.program;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyDriver;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.CopyFindings;
import io.fci.copy.driver.CopyIdentity;
import io.fci.copy.driver.CopyObservation;
import io.fci.copy.driver.CopyPhase;
import io.fci.copy.driver.CopyPhase.Inactive;
import io.fci.copy.driver.ServerFacts;
import io.fci.copy.driver.ServerProcess;
import io.fci.copy.driver.ServerRefusal;
import io.fci.copy.driver.SharedSignals;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.FinalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Brings a server to its goal with [DriverVerbs], one at a time.
public final class VerbDriver implements CopyDriver {
    private static final long RETRY_MILLIS = 1_000;
    /// A new primary may refuse writes until its first standby has connected.
    private static final long FAULT_MILLIS = 3_000;
    /// A driver that fails to read its ID once must not get the data erased.
    private static final long LOST_ID_MILLIS = 3_000;
    /// A save is watched in ticks, so that a suspension of the whole copy is no stall.
    private static final long SAVE_TICK_MILLIS = 500;
    private static final int STALLED_SAVE_TICKS = 60;

    private final DriverVerbs verbs;
    private final SharedSignals signals;
    private final Runnable wake;
    private final LostCommitCheck lostCommits = new LostCommitCheck();
    private final List<String> command;
    private volatile ServerProcess server;

    private VerbState state = new VerbState.Starting();
    private Optional<Running> running = Optional.empty();
    /// What the last verbs have achieved; empty if that is unknown.
    private Optional<CopyGoal.Task> achieved = Optional.empty();
    private Optional<CopyGoal.Follow> stale = Optional.empty();
    /// Of the last primary that this process has been, or has received from; 0: none.
    private long term;
    private volatile boolean terminating;
    /// A shutdown can set this during a demotion. It stays set until the demotion ends, so that the restart of a
    /// standby does not shorten the wait.
    private volatile boolean handsOver;
    /// Of the current demotion. Its final status can hang on the volume, and a handover must not extend that wait.
    private volatile boolean demoted;
    /// What a demotion has read last. It stands in for the next status, which a slow server would delay.
    private Optional<DriverVerbs.Report> finalReport = Optional.empty();
    private long faultlessAt;
    private OptionalLong idLostAt = OptionalLong.empty();
    private long retryAt;
    private String problem = "";

    private CopyIdentity identity;
    private CopyPhase phase = Inactive.STARTING;
    private CopyPosition position = CopyPosition.UNKNOWN;
    private Optional<FinalPosition> end = Optional.empty();
    private ServerFacts facts = ServerFacts.NONE;
    private CopyFindings findings = CopyFindings.NONE;

    /// @param task for which it was started
    /// @param job returns what the driver's thread does afterwards
    private record Running(CopyGoal.Task task, BackgroundJob<Runnable> job) {}

    private VerbDriver(DriverVerbs verbs, List<String> command, CopyIdentity identity, SharedSignals signals,
            Runnable wake)
            throws CopyFailure {
        this.verbs = verbs;
        this.identity = identity;
        this.signals = signals;
        this.wake = wake;
        this.command = Stream.concat(command.stream(), verbs.serverArguments().stream()).toList();
        this.server = new ServerProcess("its server", this.command, Map.of(), wake);
    }

    /// @param arguments the length of the driver's command, that command, and the server's
    public static VerbDriver of(List<String> arguments, String node, LongSupplier monotonicNanos, CopyIdentity identity,
            SharedSignals signals, Runnable wake) throws CopyFailure, IOException {
        int split = 1 + Integer.parseInt(arguments.getFirst());
        var driver = arguments.subList(1, split);
        var verbs = driver.equals(List.of("redis"))
                ? new RedisVerbs(node, monotonicNanos, signals)
                : new ProgramVerbs(driver);
        return new VerbDriver(verbs, arguments.subList(split, arguments.size()), identity, signals, wake);
    }

    @Override
    public long step(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure {
        if (terminating && running.filter(each -> !each.job().isDone()).isPresent()) {
            return IDLE_MILLIS;
        }
        verbs.open(goal);
        handsOver = goal.needed() || (handsOver && state instanceof VerbState.Demoting);
        try {
            server.requireAlive();
        } catch (CopyFailure e) {
            var cause = state instanceof VerbState.Starting ? verbs.startFailed(command) : Optional.<String>empty();
            throw cause.map(text -> new CopyFailure(e.getMessage() + "; " + text)).orElse(e);
        }
        if (!state.isPromoted()) {
            identity = identity.afterRetirement(goal);
        }
        var lead = identity.lead(goal);
        var task = goal.task() instanceof CopyGoal.Lead && lead.isEmpty() ? new CopyGoal.Seal() : goal.task();
        collect(task, now);
        if (state instanceof VerbState.Demoting) {
            // A status would take turns with the demotion. The daemon must not kill the copy if that needs longer.
            signals.saving = (handsOver && !demoted) || verbs.answersSlowly();
            lostCommits.flush();
            return IDLE_MILLIS;
        }
        // The demotion of a slow server does not wait for one more status.
        boolean hurries = state.isPromoted() && lead.isEmpty() && running.isEmpty() && verbs.answersSlowly();
        var report = hurries ? Optional.<DriverVerbs.Report>empty() : status(now);
        if (report.isPresent()) {
            observe(report.get(), task);
            task = lostCommits.restrict(goal, task, identity.dataId(), verbs.directory(), report.get().offset());
            recordCommit(goal, report.get());
        }
        if (running.isEmpty() && now >= retryAt && (report.isPresent() || (state.isPromoted() && lead.isEmpty()))) {
            var next = task;
            next(goal, next)
                    .ifPresent(work -> running = Optional.of(new Running(next, new BackgroundJob<>(work, wake))));
        }
        boolean serves = state instanceof VerbState.Primary primary && primary.acknowledged();
        return lead.isPresent() && !serves ? BUSY_MILLIS : IDLE_MILLIS;
    }

    @Override
    public CopyObservation observation() {
        return new CopyObservation(identity, phase, position, end, facts, lostCommits.findings().plus(findings));
    }

    /// The goal of an asynchronous copy has no commit.
    private void recordCommit(CopyGoal goal, DriverVerbs.Report report) {
        if (state instanceof VerbState.Primary primary && !primary.asynchronous()) {
            lostCommits.acknowledged(identity.dataId(), new CopyPosition(term, primary.lastCommit()));
        } else if (achieved.orElse(null) instanceof CopyGoal.Follow && report.connected()
                && report.offset() >= goal.acknowledged().offset()) {
            lostCommits.acknowledged(identity.dataId(), goal.acknowledged());
        } else {
            lostCommits.flush();
        }
    }

    /// A server that is starting or being rebuilt need not answer.
    private Optional<DriverVerbs.Report> status(long now) throws IOException, InterruptedException, CopyFailure {
        try {
            var report = finalReport.isPresent() ? finalReport.get() : verbs.status();
            finalReport = Optional.empty();
            if (state instanceof VerbState.Starting) {
                state = new VerbState.Standby();
            }
            signals.startFiles = Stream.concat(Stream.of(Path.of(command.getFirst())), verbs.configFile().stream())
                    .filter(Path::isAbsolute).toList();
            signals.volumes = verbs.directory().stream().toList();
            facts = new ServerFacts(report.facts().persistence(), report.facts().former());
            findings = verbs.untestedVersion()
                    .map(version -> CopyFindings.remark("FCI has not been tested with " + version))
                    .orElse(CopyFindings.NONE).plus(new CopyFindings(lasting(report.facts().faults(), now),
                            report.facts().remarks(), "", "", verbs.connectionsExhausted(), Optional.empty()));
            return awaitsLostId(report, now) ? Optional.empty() : Optional.of(report);
        } catch (DriverVerbs.RestartNeeded e) {
            System.err.println("fci-copy: " + e.getMessage());
            ServerProcess.kill(server.handle());
            server.awaitExit();
            state = new VerbState.Starting();
            server = new ServerProcess("its server",
                    Stream.concat(command.stream(), e.extraArguments.stream()).toList(), Map.of(), wake);
            return Optional.empty();
        } catch (ServerRefusal e) {
            findings = CopyFindings.of(lasting(Set.of(CopyFacts.Fault.REFUSES_FCI), now), findings.remarks())
                    .withNote(e.getMessage());
            phase = phase.unobserved();
            return Optional.empty();
        } catch (IOException e) {
            findings = CopyFindings.of(findings.faults(), findings.remarks()).withNote(findings.note());
            if (state instanceof VerbState.Standby || state.isPromoted()) {
                throw e;
            }
            findings = findings.withNote("it does not answer yet: " + e.getMessage());
            return Optional.empty();
        }
    }

    private boolean awaitsLostId(DriverVerbs.Report report, long now) {
        boolean lost = report.dataId().isEmpty() && identity.hasData() && state instanceof VerbState.Standby;
        idLostAt = lost ? OptionalLong.of(idLostAt.orElse(now)) : OptionalLong.empty();
        if (lost) {
            findings = findings.withNote("its data ID is missing");
        }
        return lost && now - idLostAt.orElseThrow() < LOST_ID_MILLIS;
    }

    private Set<CopyFacts.Fault> lasting(Set<CopyFacts.Fault> faults, long now) {
        faultlessAt = faults.isEmpty() ? now : faultlessAt;
        return now - faultlessAt >= FAULT_MILLIS ? faults : Set.of();
    }

    private void endVerb() {
        running = Optional.empty();
        if (state instanceof VerbState.Rebuilding) {
            state = new VerbState.Standby();
        } else if (state instanceof VerbState.Demoting) {
            signals.saving = false;
        }
    }

    private void collect(CopyGoal.Task task, long now) throws InterruptedException, CopyFailure {
        if (running.isEmpty()) {
            return;
        }
        var job = running.get().job();
        if (!job.isDone()) {
            if (state instanceof VerbState.Rebuilding && !running.get().task().equals(task)) {
                job.cancel();
                endVerb();
            }
            return;
        }
        endVerb();
        try {
            job.result().run();
            problem = "";
        } catch (IOException e) {
            if (state.isPromoted()) {
                throw new CopyFailure(e.getMessage());
            }
            problem = e.getMessage();
            retryAt = now + RETRY_MILLIS;
        }
    }

    private void observe(DriverVerbs.Report report, CopyGoal.Task task) throws CopyFailure {
        if (running.isEmpty() && report.primary() != state.isPromoted()) {
            throw new CopyFailure(state.isPromoted()
                    ? "its server is no longer the primary"
                    : "its server is a primary, although FCI has not promoted it");
        }
        boolean rebuilding = state instanceof VerbState.Rebuilding;
        if (achieved.orElse(null) instanceof CopyGoal.Follow primary && report.connected()) {
            term = primary.term();
        }
        // A restarted copy is behind from its first report on, and not only once it has tried to connect.
        boolean detached = achieved.orElse(null) instanceof CopyGoal.Follow && !report.connected()
                || task instanceof CopyGoal.Follow && term == 0 && !report.dataId().isEmpty();
        var reached = new CopyPosition(report.term().orElse(term), report.offset());
        if (!state.isPromoted() && identity.hasData() && reached.compareTo(position) < 0) {
            // It has given up data for a full synchronisation, so the log must no longer count on this run.
            identity = identity.withNewRun();
        }
        identity = identity.withData(rebuilding ? "" : report.dataId());
        position = reached;
        phase = switch (state) {
            case VerbState.Starting _ -> Inactive.STARTING;
            case VerbState.Rebuilding _ -> Inactive.CLONING;
            case VerbState.Standby _ -> identity.hasData()
                    ? new CopyPhase.Standby(offer(),
                            task instanceof CopyGoal.Follow && (detached || !problem.isEmpty()))
                    : Inactive.EMPTY;
            case VerbState.Primary primary -> observePrimary(primary, report);
            case VerbState.Demoting _ -> CopyPhase.Primary.CHANGING;
        };
        findings = findings.withNote(problem.isEmpty() && (detached || rebuilding && !report.connected())
                ? "it does not stream from the primary; if this lasts, see the logs of both servers"
                : verbs.rebuildProblem().filter(_ -> rebuilding).orElse(problem));
    }

    private Optional<CopyReport.Offer> offer() {
        return achieved.filter(task -> running.isEmpty() && task instanceof CopyGoal.Seal)
                .map(_ -> new CopyReport.Offer(position, Math.max(term, position.term())));
    }

    private CopyPhase observePrimary(VerbState.Primary primary, DriverVerbs.Report report) {
        if (!(achieved.orElse(null) instanceof CopyGoal.Lead lead)) {
            return CopyPhase.Primary.CHANGING;
        }
        var next = primary.after(report, lead, verbs.heartbeatBytes());
        state = next;
        return next.phase(report, lead);
    }

    private Optional<Callable<Runnable>> next(CopyGoal goal, CopyGoal.Task task) throws CopyFailure {
        if (state instanceof VerbState.Primary primary && !(task instanceof CopyGoal.Lead)) {
            return demote(primary.asynchronous());
        }
        if (goal.adopt() && !identity.hasData()) {
            var untested = verbs.untestedVersion().filter(_ -> goal.requiresTestedVersion());
            if (untested.isPresent()) {
                throw new CopyFailure("FCI has not been tested with " + untested.get()
                        + "; use a supported version, or set replication.allow_untested_version");
            }
            return verb(verbs::adopt, () -> {});
        }
        if (task instanceof CopyGoal.Follow primary && (!identity.hasData() || identity.dataId().equals(goal.discard())
                || stale.equals(Optional.of(primary)))) {
            state = new VerbState.Rebuilding();
            phase = Inactive.CLONING;
            findings = findings.withNote("");
            return verb(() -> verbs.rebuild(primary), () -> stale = Optional.empty());
        }
        if (achieved.equals(Optional.of(task))) {
            return Optional.empty();
        }
        return task instanceof CopyGoal.Lead lead ? lead(lead) : follow(task);
    }

    private Optional<Callable<Runnable>> demote(boolean asynchronous) {
        long ending = term;
        state = new VerbState.Demoting();
        demoted = false;
        phase = CopyPhase.Primary.CHANGING;
        achieved = Optional.empty();
        return Optional.of(() -> {
            var report = demoteOrStop(asynchronous);
            return () -> {
                state = new VerbState.Standby();
                identity = identity.withNewRun();
                end = report.map(last -> finalPosition(ending, last));
                finalReport = report;
            };
        });
    }

    /// A kill would lose what the server has not saved.
    ///
    /// @return the final report of an asynchronous copy
    private Optional<DriverVerbs.Report> demoteOrStop(boolean asynchronous) throws IOException, InterruptedException {
        // After a stop, the group would wait until the server has restarted, and answers despite its clients.
        verbs.waitWhileBusy(true);
        try {
            verbs.demote(() -> handsOver);
            demoted = true;
            return asynchronous ? Optional.of(verbs.status()) : Optional.empty();
        } catch (ServerRefusal e) {
            System.err.println("fci-copy: stopping a primary that refuses its demotion: " + e.getMessage());
            // A busy server begins its save only after its command, and after a wait for its replicas.
            terminate(0);
            throw e;
        } finally {
            verbs.waitWhileBusy(false);
        }
    }

    private static FinalPosition finalPosition(long term, DriverVerbs.Report report) {
        return new FinalPosition(new CopyPosition(term, report.offset()), report.facts().persistence().orElseThrow());
    }

    /// The set comes first, so that no commit of the new primary returns without it.
    private Optional<Callable<Runnable>> lead(CopyGoal.Lead lead) {
        boolean promotes = !state.isPromoted();
        state = (state instanceof VerbState.Primary primary ? primary : VerbState.Primary.NEW).withSet(lead.set());
        term = lead.term();
        var persistence = facts.persistence().orElseThrow();
        achieved = achieved.filter(CopyGoal.Lead.class::isInstance);
        return Optional.of(() -> {
            if (!lead.set().asynchronous()) {
                verbs.waitFor(lead.set().dataIds());
            }
            if (promotes) {
                verbs.promote(lead.term());
            }
            var unknown = lead.set().asynchronous()
                    ? Optional.of(FinalPosition.unknown(lead.term(), persistence))
                    : Optional.<FinalPosition>empty();
            return () -> {
                achieved = Optional.of(lead);
                end = unknown;
            };
        });
    }

    private Optional<Callable<Runnable>> follow(CopyGoal.Task task) {
        var primary = task instanceof CopyGoal.Follow follow ? Optional.of(follow) : Optional.<CopyGoal.Follow>empty();
        achieved = Optional.empty();
        phase = phase.withdrawn();
        return Optional.of(() -> verbs.follow(primary) ? () -> achieved = Optional.of(task) : () -> stale = primary);
    }

    private interface Verb {
        void run() throws IOException, InterruptedException;
    }

    private Optional<Callable<Runnable>> verb(Verb verb, Runnable afterwards) {
        achieved = Optional.empty();
        phase = phase.withdrawn();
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
        boolean answered = !(state instanceof VerbState.Starting);
        if ((!answered || verbs.ignoresItsFiles()) && verbs.savesAtExit()) {
            // It has taken no write yet, so it has nothing to save.
            ServerProcess.kill(server.handle());
            return;
        }
        if (answered && !findings.faults().contains(CopyFacts.Fault.REFUSES_FCI)) {
            try {
                if (state instanceof VerbState.Primary primary && primary.asynchronous() && running.isEmpty()
                        && facts.persistence().equals(Optional.of(FinalPosition.Persistence.NONE))) {
                    // Only the standbys can keep its last writes.
                    verbs.demote(() -> false);
                }
                // The driver may record this position with the saved data.
                verbs.status();
            } catch (IOException e) {
                System.err.println("fci-copy: the last position is unknown: " + e.getMessage());
            }
        }
        terminate(STALLED_SAVE_TICKS);
    }

    /// The daemon kills the server when its time is over, unless its save makes progress.
    ///
    /// @param initialIdleTicks how long the save counts as stalled before it has begun
    private void terminate(int initialIdleTicks) throws InterruptedException {
        terminating = true;
        server.handle().destroy();
        long saved = verbs.savedBytes();
        for (int idleTicks = initialIdleTicks; !server.awaitExit(SAVE_TICK_MILLIS); idleTicks++) {
            long bytes = verbs.savedBytes();
            idleTicks = bytes > saved ? 0 : idleTicks;
            saved = bytes;
            signals.saving = idleTicks < STALLED_SAVE_TICKS;
        }
        if (server.awaitExit() == 0) {
            verbs.stopped();
        }
        signals.saving = false;
    }
}
