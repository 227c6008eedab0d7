package io.fci.node.requirement;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.preflight.RequirementTracker;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult.Failure;
import io.fci.time.Clock;
import io.fci.time.PausableClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the checks that [RequirementTracker] asks for, each on its own virtual thread, and proposes its reports until
/// the log has them. It has no timer: only a new state or a changed result wakes it.
public final class RequirementLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RequirementLoop.class);
    private static final long RETRY_MILLIS = 100;
    private static final long COMMIT_SECONDS = 10;

    private final Journal journal;
    private final RequirementChecker checker;
    private final PausableClock clock;
    private final Consumer<Throwable> fatal;
    private final Semaphore wakeUp = new Semaphore(0);
    private final Thread loop;
    // Guarded by this.
    private final RequirementTracker tracker;
    private final Map<NodeRequirement, Thread> checks = new HashMap<>();
    private boolean closed;

    /// For a machine that is never suspended.
    public RequirementLoop(NodeName self, Journal journal, RequirementChecker checker, Clock clock,
            Consumer<Throwable> fatal) {
        this(self, journal, checker, new PausableClock(clock), fatal);
    }

    /// @param fatal terminates the daemon; this node's last results would otherwise stand forever
    public RequirementLoop(NodeName self, Journal journal, RequirementChecker checker, PausableClock clock,
            Consumer<Throwable> fatal) {
        this.journal = journal;
        this.checker = checker;
        this.clock = clock;
        this.fatal = fatal;
        this.tracker = new RequirementTracker(self);
        this.loop = newThread(this::run);
    }

    /// Call this once the node has caught up, or the replay of the log would run the programs of deleted groups.
    public synchronized void start() {
        if (!closed) {
            loop.start();
        }
    }

    private Thread newThread(Runnable task) {
        return Thread.ofVirtual().name("requirements").uncaughtExceptionHandler((_, cause) -> fatal.accept(cause))
                .unstarted(task);
    }

    private void run() {
        try (var _ = journal.follow(_ -> wakeUp.release())) {
            while (true) {
                wakeUp.acquire();
                wakeUp.drainPermits();
                var reports = followState();
                if (!reports.isEmpty()) {
                    if (!commit(reports)) {
                        Thread.sleep(RETRY_MILLIS);
                    }
                    wakeUp.release();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Requirement checks stopped");
        }
    }

    private synchronized List<Command.ReportRequirements> followState() {
        if (closed) {
            return List.of();
        }
        var changes = tracker.follow(journal.state());
        for (var requirement : changes.removed()) {
            Optional.ofNullable(checks.remove(requirement)).ifPresent(Thread::interrupt);
        }
        for (var requirement : changes.added()) {
            var thread = newThread(
                    new PeriodicCheck(requirement, checker, clock, failure -> record(requirement, failure)));
            checks.put(requirement, thread);
            thread.start();
        }
        return tracker.reports();
    }

    private synchronized void record(NodeRequirement requirement, Optional<Failure> failure) {
        // A cancelled check may have been added again, for a new incarnation.
        if (Thread.currentThread().equals(checks.get(requirement))) {
            tracker.record(requirement, failure, TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos()));
            if (!tracker.reports().isEmpty()) {
                wakeUp.release();
            }
        }
    }

    /// @return whether all reports were accepted
    private boolean commit(List<Command.ReportRequirements> reports) throws InterruptedException {
        var outcomes = reports.stream().map(report -> journal.propose(Proposal.of(report))).toList();
        try {
            CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new)).get(COMMIT_SECONDS,
                    TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Requirement report not committed: error={}", e.toString());
            return false;
        }
        for (var outcome : outcomes) {
            if (outcome.resultNow() instanceof Outcome.Refused(var refusal)) {
                LOG.debug("Requirement report rejected: reason={}", refusal.message());
                return false;
            }
        }
        return true;
    }

    @Override
    public synchronized void close() {
        closed = true;
        loop.interrupt();
        checks.values().forEach(Thread::interrupt);
        checks.clear();
    }
}
