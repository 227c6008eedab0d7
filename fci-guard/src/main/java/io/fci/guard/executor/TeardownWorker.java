package io.fci.guard.executor;

import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.executor.suspension.TeardownSequence;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Machine;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.TeardownStep;
import io.fci.guard.protocol.ToDaemon;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Ends everything of an incarnation on its own thread, and verifies that by reading the kernel back. The lease thread has
/// withdrawn the lease and killed or frozen every process before it starts one.
public final class TeardownWorker {
    /// @param lostNanos when the lease of `incarnation` ended; @param boundNanos the reaction time
    public record Loss(long incarnation, LeaseLossReason reason, String why, long lostNanos, long boundNanos) {}

    public record Report(long incarnation, LeaseLossReason reason, String why, List<TeardownStep> steps) {
        public ToDaemon.TornDown message() {
            return new ToDaemon.TornDown(incarnation, reason, why, steps);
        }
    }

    /// Of a teardown that had to be repeated over and over, the first steps tell enough.
    private static final int STEPS = 32;
    private static final long MIN_PAUSE_NANOS = 500_000;

    private final Machine machine;
    private final GuardExecutor executor;
    private final Consumer<Report> done;
    private final Consumer<String> failed;
    /// No incarnation is adopted before the last one's teardown ended, so one place would do.
    private final BlockingQueue<Loss> losses = new ArrayBlockingQueue<>(4);

    /// `done` is told of a verified end; `failed` fences the node, and does not return.
    public TeardownWorker(Machine machine, GuardExecutor executor, Consumer<Report> done, Consumer<String> failed) {
        this.machine = machine;
        this.executor = executor;
        this.done = done;
        this.failed = failed;
        Thread.ofPlatform().daemon().name("teardown").start(this::run);
    }

    /// Called by the lease thread; does not block.
    public void begin(Loss loss) {
        losses.add(loss);
    }

    private void run() {
        while (true) {
            Loss loss;
            try {
                loss = losses.take();
            } catch (InterruptedException e) {
                failed.accept("the teardown's thread was interrupted");
                return;
            }
            new Attempt(loss).run();
        }
    }

    private final class Attempt implements TeardownSequence.Listener {
        private final Loss loss;
        private final List<TeardownStep> steps = new ArrayList<>();
        private final Stopwatch stopwatch = new Stopwatch(steps);
        private boolean fenced;

        Attempt(Loss loss) {
            this.loss = loss;
        }

        void run() {
            steps.add(step("noticed", loss.lostNanos(), BootClock.now()));
            var teardown = new TeardownSequence(executor.teardownParts(), loss.boundNanos(), this);
            for (long pause = teardown.step(); pause != TeardownSequence.DONE; pause = teardown.step()) {
                if (fenced) {
                    return;
                }
                LockSupport.parkNanos(pause);
            }
            if (executor.owesStopActions()) {
                long from = BootClock.now();
                if (executor.runStopActions() instanceof StopResult.NotStopped(var reason)) {
                    fence("was not torn down: " + reason);
                    return;
                }
                steps.add(step("undone", from, BootClock.now()));
            }
            executor.forgetEpochs();
            machine.gate().forgetAddresses();
            done.accept(new Report(loss.incarnation(), loss.reason(), loss.why(), List.copyOf(steps)));
        }

        @Override
        public void stepFinished(String name) {
            stopwatch.finished(name);
        }

        @Override
        public void harmless(boolean harmless) {
            executor.report(new MachineEvent.TeardownHarmless(harmless));
        }

        @Override
        public void ownershipEnded(GroupEpoch of) {
            executor.endLeaseFile(of);
        }

        @Override
        public void blocked(String reason) {
            executor.log().warn("A killed task has not exited, so this node cannot rejoin yet", "reason", reason);
            executor.report(new MachineEvent.TeardownBlocked(reason));
        }

        @Override
        public void overdue(String problem) {
            executor.log().error("SAFETY MARGIN EXCEEDED, and a self-fence would not help", "reason", about(problem));
        }

        @Override
        public void fence(String problem) {
            fenced = true;
            failed.accept(about(problem));
        }

        private String about(String problem) {
            return "incarnation " + loss.incarnation() + " (" + loss.why() + ") " + problem;
        }
    }

    /// Stops and verifies everything, until `deadline` at the latest. A guard does this first of all, for what an
    /// earlier one left behind.
    public static StopResult tearDown(Machine machine, long deadline, List<TeardownStep> steps) {
        var stops = new StopSteps(machine.processes(), machine.freezers(), machine.addresses(), new EpochTable());
        var stopwatch = new Stopwatch(steps);
        long begun = BootClock.now();
        while (true) {
            var result = stops.clearAll(stopwatch::finished);
            long now = BootClock.now();
            if (result.isStopped() || now >= deadline) {
                return result;
            }
            LockSupport.parkNanos(pauseNanos(now - begun, deadline - now));
        }
    }

    /// This thread has real-time priority, and the killed processes need a CPU to exit. On a slow machine, passes in
    /// quick succession would starve them until the node fences itself.
    static long pauseNanos(long elapsedNanos, long remainingNanos) {
        return Math.min(remainingNanos, Math.max(MIN_PAUSE_NANOS, elapsedNanos / 10));
    }

    private static final class Stopwatch {
        private final List<TeardownStep> steps;
        private long from = BootClock.now();

        Stopwatch(List<TeardownStep> steps) {
            this.steps = steps;
        }

        void finished(String what) {
            long now = BootClock.now();
            if (steps.size() < STEPS) {
                steps.add(step(what, from, now));
            }
            from = now;
        }
    }

    private static TeardownStep step(String what, long from, long to) {
        return new TeardownStep(what, Math.max(0, to - from) / 1_000);
    }
}
