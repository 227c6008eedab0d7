package io.fci.node;

import io.fci.core.reconcile.Result;
import io.fci.resource.AgentFailed;
import io.fci.time.PausableClock;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps under way. Each has a virtual thread of its own for as long as it takes. Belongs to the monitor's thread; ends of
/// steps are handed over on theirs.
final class Work {
    private static final Logger LOG = LoggerFactory.getLogger(Work.class);

    private final PausableClock clock;
    private final Consumer<Ended> ends;
    private final Map<Long, Thread> threads = new HashMap<>();

    /// What a step does; bounded in time, and soon over when it is interrupted.
    interface Doing {
        Result run() throws AgentFailed, HandsRefused, InterruptedException;
    }

    /// Precedes a step, and does not count towards its duration.
    interface Preparation {
        void run() throws InterruptedException;
    }

    /// A step is over; to be handed back to [#over] on the monitor's thread.
    ///
    /// @param earlierMillis how long before the last step of its thread it ended
    record Ended(long number, Result result, long elapsedMillis, long earlierMillis) {}

    /// The result of one of several steps that share a thread, and its duration.
    record Timed(Result result, long millis) {}

    /// @param ends called on the step's thread: hand over and return
    Work(PausableClock clock, Consumer<Ended> ends) {
        this.clock = clock;
        this.ends = ends;
    }

    /// @param what it is about, for people
    void begin(long number, Object what, Doing doing) {
        begin(number, what, Optional.empty(), doing);
    }

    void begin(long number, Object what, Optional<Preparation> preparation, Doing doing) {
        var began = new AtomicLong(clock.monotonicNanos());
        long mark = clock.pausedNanos();
        var thread = Thread.ofVirtual().name("step " + what).unstarted(() -> {
            var result = result(what, () -> {
                if (preparation.isPresent()) {
                    preparation.get().run();
                    began.set(clock.monotonicNanos());
                }
                return doing.run();
            });
            ends.accept(new Ended(number, unlessPaused(result, mark),
                    (clock.monotonicNanos() - began.get()) / 1_000_000, 0));
        });
        threads.put(number, thread);
        thread.start();
    }

    /// Runs consecutive steps on one thread, so giving up one interrupts all.
    ///
    /// @param steps returns a result for each number
    void beginAll(List<Long> numbers, Object what, Supplier<List<Timed>> steps) {
        long mark = clock.pausedNanos();
        var thread = Thread.ofVirtual().name("steps " + what).unstarted(() -> {
            List<Timed> results;
            try {
                results = steps.get();
            } catch (RuntimeException e) {
                results = Collections.nCopies(numbers.size(), new Timed(internalError(what, e), 0));
            }
            long later = results.stream().mapToLong(Timed::millis).sum();
            for (int i = 0; i < numbers.size(); i++) {
                var step = results.get(i);
                later -= step.millis();
                ends.accept(new Ended(numbers.get(i), unlessPaused(step.result(), mark), step.millis(), later));
            }
        });
        numbers.forEach(number -> threads.put(number, thread));
        thread.start();
    }

    private Result unlessPaused(Result result, long mark) {
        return result.isFailure() && clock.pausedSince(mark) ? discarded(result) : result;
    }

    /// A frozen process does not answer, and its address is gone, so the step is repeated without counting a failure.
    private static Result discarded(Result failure) {
        return Refusals.of(Reason.NO_LEASE, "it overlapped a pause of this node"
                + (failure.why().isEmpty() ? "" : ": " + failure.why()));
    }

    static Result result(Object what, Doing doing) {
        try {
            return doing.run();
        } catch (AgentFailed e) {
            return new Result.Failed(e.getMessage(), e.reason().map(Reason::name));
        } catch (HandsRefused e) {
            return Refusals.of(e.reason(), e.getMessage());
        } catch (InterruptedException e) {
            return Refusals.of(Reason.TIMEOUT, "it was cancelled");
        } catch (RuntimeException e) {
            return internalError(what, e);
        }
    }

    private static Result internalError(Object what, RuntimeException e) {
        LOG.error("Step failed with an internal error: subject={}", what, e);
        return new Result.Failed("internal error: " + e, Optional.empty());
    }

    void giveUp(long number) {
        Optional.ofNullable(threads.get(number)).ifPresent(Thread::interrupt);
    }

    void over(Ended ended) {
        threads.remove(ended.number());
    }

    /// The monitor ends.
    void clear() {
        threads.values().forEach(Thread::interrupt);
        threads.clear();
    }
}
