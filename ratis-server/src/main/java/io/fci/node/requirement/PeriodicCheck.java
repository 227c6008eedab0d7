package io.fci.node.requirement;

import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult.Failure;
import io.fci.time.PausableClock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repeats one requirement's check at a fixed rate until its thread is interrupted. Runs never overlap.
final class PeriodicCheck implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicCheck.class);
    /// Lets a check report its own timeout, which says more.
    private static final long GRACE_MILLIS = 1_000;

    private final NodeRequirement requirement;
    private final RequirementChecker checker;
    private final PausableClock clock;
    private final Consumer<Optional<Failure>> results;
    private Optional<Thread> previous = Optional.empty();
    private boolean errorLogged;

    PeriodicCheck(NodeRequirement requirement, RequirementChecker checker, PausableClock clock,
            Consumer<Optional<Failure>> results) {
        this.requirement = requirement;
        this.checker = checker;
        this.clock = clock;
        this.results = results;
    }

    @Override
    public void run() {
        try {
            while (!Thread.interrupted()) {
                long next = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(requirement.intervalMillis());
                long mark = clock.pausedNanos();
                var failure = check();
                // A pause makes any check time out, and would then move groups that have just survived it.
                if (failure.isEmpty() || !clock.pausedSince(mark)) {
                    results.accept(failure);
                }
                TimeUnit.NANOSECONDS.sleep(next - clock.monotonicNanos());
            }
        } catch (InterruptedException e) {
            LOG.debug("Check stopped: requirement={}", requirement.description());
        }
    }

    /// Uses another thread, because a check can outlast its timeout: a program on dead storage cannot be killed. That
    /// thread is never interrupted, so that it counts against the checker's limits while the guard works for it.
    private Optional<Failure> check() throws InterruptedException {
        if (previous.isPresent() && !previous.get().join(Duration.ofMillis(requirement.timeoutMillis()))) {
            return timedOut();
        }
        var attempt = new FutureTask<>(() -> checker.check(requirement));
        previous = Optional.of(Thread.ofVirtual().name("requirement-check").start(attempt));
        try {
            return attempt.get(requirement.timeoutMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return timedOut();
        } catch (ExecutionException e) {
            if (!errorLogged) {
                errorLogged = true;
                LOG.error("Check failed with an internal error: requirement={}", requirement.description(), e);
            }
            return Optional.of(Failure.of("internal error; see the node's log", String.valueOf(e.getCause())));
        }
    }

    private Optional<Failure> timedOut() {
        return Optional.of(Failure.of("no result within " + requirement.timeoutMillis() + " ms", ""));
    }
}
