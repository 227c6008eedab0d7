package io.fci.node.probe;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.ReportSender;
import io.fci.core.command.Command;
import io.fci.core.preflight.ProbeSchedule;
import io.fci.core.preflight.ProbeSchedule.Round;
import io.fci.core.state.EventCode;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ResourceName;
import io.fci.resource.systemd.UnitStates;
import io.fci.time.BackgroundTask;
import io.fci.time.PausableClock;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the rounds that [ProbeSchedule] asks for, each on its own virtual thread, and proposes their results.
public final class ProbeLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeLoop.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = 200;
    private static final long BUSY_TIMEOUT_MILLIS = 10_000;
    private static final long RELEASE_TIMEOUT_MILLIS = 100;
    private static final int MAX_RELEASES = 8;
    /// Events that come before a change of owner, or that let this node register.
    private static final Set<EventCode> TRIGGERS = Set.of(EventCode.GROUP_MOVING, EventCode.GROUP_FAILING_OVER,
            EventCode.NODE_UP, EventCode.LEVEL_RAISED);

    private final NodeName self;
    private final Journal journal;
    private final PausableClock clock;
    private final ResourceProber prober;
    private final ProcessProber processes;
    private final Consumer<Throwable> fatal;
    /// Guarded by its own monitor.
    private final ProbeSchedule schedule;
    private final Semaphore releases = new Semaphore(MAX_RELEASES);
    private final Set<NodeName> overdue = ConcurrentHashMap.newKeySet();
    private final BackgroundTask task;
    private final LocalDisks disks;
    private final DelegationWatch delegations;

    /// @param fatal terminates the daemon; starts would otherwise wait for this node forever
    public ProbeLoop(NodeName self, Journal journal, GuardProbes guard, UnitStates units, PausableClock clock,
            Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.clock = clock;
        this.fatal = fatal;
        this.processes = new ProcessProber(self, guard);
        this.prober = new ResourceProber(self, guard, units, new DuplicateFinder(guard, clock), processes);
        this.disks = new LocalDisks(journal, guard);
        this.schedule = new ProbeSchedule(self);
        this.task = new BackgroundTask("probe", fatal).wakeOn(journal.changes(this::isRelevant));
        units.follow(unit -> {
            synchronized (schedule) {
                schedule.unitChanged(unit, now());
            }
            task.wake();
        });
        task.start(Duration.ZERO, this::step);
        this.delegations = new DelegationWatch(self, journal, prober, clock, fatal);
    }

    private boolean isRelevant(Change change) {
        return change.includes(TRIGGERS) || (change instanceof Change.Advanced(var before, var after, _, _)
                && after.groups().changedSince(before.groups()).stream().flatMap(name -> after.group(name).stream())
                        .anyMatch(group -> group.probes().requests().containsKey(self)));
    }

    /// The node has missed several heartbeats, so its groups may soon start elsewhere. Does not block.
    public void overdue(NodeName node) {
        overdue.add(node);
        task.wake();
    }

    /// Adds a clean probe result to the release, which saves the next owner the wait for one more log entry. After a
    /// finding or a delay, the release goes without it, and the cluster requests the probes as usual.
    public CompletableFuture<Command.Released> withProbes(Command.Released release) {
        var round = ProbeSchedule.beforeRelease(journal.state(), release);
        if (round.isEmpty() || !releases.tryAcquire()) {
            return CompletableFuture.completedFuture(release);
        }
        var result = new CompletableFuture<Command.Released>();
        inBackground(() -> {
            try {
                boolean clean = prober.probe(round.get()).isEmpty();
                result.complete(clean ? release.probed(round.get().group().versions().generation()) : release);
            } catch (HandsRefused e) {
                LOG.debug("Probe postponed: group={} error={}", release.group(), e.getMessage());
                result.complete(release);
            } finally {
                releases.release();
            }
        });
        return result.completeOnTimeout(release, RELEASE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void inBackground(Runnable work) {
        Thread.ofVirtual().name("probe").uncaughtExceptionHandler((_, cause) -> fatal.accept(cause)).start(work);
    }

    private Duration step() throws InterruptedException {
        commit(schedule.registration(journal.state()), false);
        synchronized (schedule) {
            for (var node : overdue) {
                overdue.remove(node);
                schedule.overdue(journal.state(), node);
            }
            long now = now();
            schedule.due(journal.state(), now).forEach(round -> inBackground(() -> probe(round)));
            long wait = schedule.nextLook(now + INTERVAL.toMillis()) - now;
            return Duration.ofNanos(clock.blockingNanos(TimeUnit.MILLISECONDS.toNanos(wait)));
        }
    }

    /// Blocks until a round outside the schedule has ended, and its findings are proposed.
    public void probeNow(GroupName group) throws InterruptedException {
        Optional<Round> round;
        synchronized (schedule) {
            round = schedule.onDemand(journal.state(), group);
        }
        if (round.isPresent()) {
            probeAndReport(round.get());
        }
    }

    /// Blocks until the probe has ended. If it finds something or fails, a periodic round records that.
    public boolean isActive(GroupName group, ResourceName resource) throws HandsRefused {
        Optional<Round> round;
        synchronized (schedule) {
            round = schedule.beforeStart(journal.state(), group, resource);
        }
        var findings = round.isPresent() ? prober.probe(round.get()) : List.<ProbeFinding>of();
        if (!findings.isEmpty()) {
            synchronized (schedule) {
                schedule.probeSoon(group, now());
            }
            task.wake();
        }
        return findings.stream().anyMatch(finding -> finding.kind() == ProbeFinding.Kind.ACTIVE);
    }

    public LocalDisks disks() {
        return disks;
    }

    public boolean hasApplied(long revision) {
        return journal.state().revision() >= revision;
    }

    private void probeAndReport(Round round) throws InterruptedException {
        try {
            long mark = clock.pausedNanos();
            long began = journal.clusterTime();
            boolean awaited = round.group().probes().requests().containsKey(self);
            var findings = round.group().probes().rechecks().contains(self) ? recheck(round) : prober.probe(round);
            if (!findings.isEmpty() && clock.pausedSince(mark)) {
                LOG.debug("Probe findings discarded after a pause: group={}", round.group().name());
                Thread.sleep(RETRY_MILLIS);
            } else {
                var fingerprints = processes.fingerprints(round);
                var listeners = processes.listeners(round);
                Optional<Command.ReportProbes> report;
                synchronized (schedule) {
                    report = schedule.report(journal.state(), round, findings, fingerprints, listeners);
                    if (findings.isEmpty() && report.isEmpty()) {
                        schedule.cleanAhead(journal.state(), round, began).ifPresent(this::sendAhead);
                    }
                }
                commit(report, awaited || !findings.isEmpty());
            }
        } catch (HandsRefused e) {
            LOG.debug("Probe postponed: group={} error={}", round.group().name(), e.getMessage());
            Thread.sleep(RETRY_MILLIS);
        }
    }

    /// A takeover waits for this round, so a guard that stays busy must lead to a result too.
    private List<ProbeFinding> recheck(Round round) throws HandsRefused, InterruptedException {
        long deadline = now() + BUSY_TIMEOUT_MILLIS;
        while (now() < deadline) {
            try {
                return prober.probe(round);
            } catch (HandsRefused e) {
                if (e.reason() != HandsRefused.Reason.BUSY) {
                    throw e;
                }
                Thread.sleep(RETRY_MILLIS);
            }
        }
        return prober.probe(round, true);
    }

    /// On its own thread, because a request for the same group has to wait until the round has ended.
    private void sendAhead(Command.ReportProbes report) {
        inBackground(() -> {
            try {
                var _ = ReportSender.tryUrgently(journal, report);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void probe(Round round) {
        try {
            probeAndReport(round);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (schedule) {
            schedule.finished(journal.state(), round, now());
        }
        task.wake();
    }

    /// An open request makes the schedule repeat the round, so a failure only has to avoid a busy loop.
    private void commit(Optional<Command.ReportProbes> report, boolean urgent) throws InterruptedException {
        var result = urgent && report.isPresent()
                ? ReportSender.commitUrgently(journal, report.get())
                : ReportSender.commit(journal, report.stream().toList());
        if (result != ReportSender.Result.ACCEPTED) {
            Thread.sleep(result == ReportSender.Result.REFUSED ? RETRY_MILLIS : INTERVAL.toMillis());
        }
    }

    private long now() {
        return clock.monotonicNanos() / 1_000_000;
    }

    @Override
    public void close() {
        task.close();
        delegations.close();
    }
}
