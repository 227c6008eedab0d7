package io.fci.node.probe;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.preflight.ProbeSchedule;
import io.fci.core.preflight.ProbeSchedule.Round;
import io.fci.core.state.EventCode;
import io.fci.core.state.NodeName;
import io.fci.resource.systemd.UnitStates;
import io.fci.time.PausableClock;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the rounds that [ProbeSchedule] asks for, each on its own virtual thread, and proposes their results.
public final class ProbeLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeLoop.class);
    private static final long TICK_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 200;
    private static final long COMMIT_SECONDS = 10;
    /// Events that may come with a probe request.
    private static final Set<EventCode> TRIGGERS = Set.of(EventCode.GROUP_ASSIGNED, EventCode.GROUP_UPDATED,
            EventCode.GROUP_RENAMED, EventCode.NODE_UP,
            EventCode.LEVEL_RAISED, EventCode.PROBE_FINDING);

    private final Journal journal;
    private final PausableClock clock;
    private final ResourceProber prober;
    private final Consumer<Throwable> fatal;
    /// Guarded by its own monitor.
    private final ProbeSchedule schedule;
    private final Semaphore wakeUp = new Semaphore(0);
    private final Journal.Subscription subscription;
    private final Thread loop;

    /// @param fatal terminates the daemon; starts would otherwise wait for this node forever
    public ProbeLoop(NodeName self, Journal journal, GuardProbes guard, UnitStates units, PausableClock clock,
            Consumer<Throwable> fatal) {
        this.journal = journal;
        this.clock = clock;
        this.fatal = fatal;
        this.prober = new ResourceProber(self, guard, units, new DuplicateFinder(guard, clock));
        this.schedule = new ProbeSchedule(self);
        this.subscription = journal.follow(change -> {
            if (!(change instanceof Change.Advanced advanced)
                    || advanced.events().stream().anyMatch(event -> TRIGGERS.stream().anyMatch(event::is))) {
                wakeUp.release();
            }
        });
        units.follow(unit -> {
            synchronized (schedule) {
                schedule.unitChanged(unit, now());
            }
            wakeUp.release();
        });
        this.loop = start(this::run);
    }

    private Thread start(Runnable task) {
        return Thread.ofVirtual().name("probe").uncaughtExceptionHandler((_, cause) -> fatal.accept(cause)).start(task);
    }

    private void run() {
        try {
            while (true) {
                commit(schedule.registration(journal.state()));
                synchronized (schedule) {
                    schedule.due(journal.state(), now()).forEach(round -> start(() -> probe(round)));
                }
                if (wakeUp.tryAcquire(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
                    wakeUp.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Probing stopped");
        }
    }

    private void probe(Round round) {
        try {
            try {
                long mark = clock.pausedNanos();
                var findings = prober.probe(round);
                if (!findings.isEmpty() && clock.pausedSince(mark)) {
                    LOG.debug("Probe findings discarded after a pause: group={}", round.group().name());
                    Thread.sleep(RETRY_MILLIS);
                } else {
                    var fingerprints = prober.fingerprints(round);
                    Optional<Command.ReportProbes> report;
                    synchronized (schedule) {
                        report = schedule.report(journal.state(), round, findings, fingerprints);
                    }
                    commit(report);
                }
            } catch (HandsRefused e) {
                LOG.debug("Probe postponed: group={} error={}", round.group().name(), e.getMessage());
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (schedule) {
            schedule.finished(journal.state(), round, now());
        }
        wakeUp.release();
    }

    /// An open request makes the schedule repeat the round, so a failure only has to avoid a busy loop.
    private void commit(Optional<Command.ReportProbes> report) throws InterruptedException {
        if (report.isEmpty()) {
            return;
        }
        try {
            if (journal.propose(Proposal.of(report.get())).get(COMMIT_SECONDS,
                    TimeUnit.SECONDS) instanceof Outcome.Refused(var refusal)) {
                LOG.debug("Probe report rejected: reason={}", refusal.message());
                Thread.sleep(RETRY_MILLIS);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Probe report not committed: error={}", e.getMessage());
            Thread.sleep(TICK_MILLIS);
        }
    }

    private long now() {
        return clock.monotonicNanos() / 1_000_000;
    }

    @Override
    public void close() throws InterruptedException {
        subscription.close();
        loop.interrupt();
        loop.join(TICK_MILLIS);
    }
}
