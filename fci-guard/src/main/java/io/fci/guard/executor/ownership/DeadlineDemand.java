package io.fci.guard.executor.ownership;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/// Ensures that the launcher has the lease's exact deadline whenever an epoch is open. Without an open epoch, the lease
/// thread may relax the deadline.
///
/// Each side writes its own flag before it reads the other's, so at least one of them sees the other. The lease thread
/// never waits.
public final class DeadlineDemand {
    private final AtomicInteger opening = new AtomicInteger();
    private volatile boolean relaxed;
    private volatile Runnable wakeLeaseThread = () -> {};

    /// @param wake must not block
    public void onDemand(Runnable wake) {
        wakeLeaseThread = wake;
    }

    /// Asks for the exact deadline. Once [#isRelaxed] is false, the deadline stays exact until [#endOpen].
    void beginOpen() {
        opening.incrementAndGet();
        if (relaxed) {
            wakeLeaseThread.run();
        }
    }

    void endOpen() {
        opening.decrementAndGet();
    }

    /// For the lease thread, while the deadline is exact.
    ///
    /// @return true if no epoch is open, and none will be before [#enforced]
    public boolean tryRelax(IntSupplier openEpochs) {
        if (openEpochs.getAsInt() > 0) {
            return false;
        }
        relaxed = true;
        // In this order: a request lists its epoch before it stops counting as opening.
        relaxed = opening.get() == 0 && openEpochs.getAsInt() == 0;
        return relaxed;
    }

    public boolean isRelaxed() {
        return relaxed;
    }

    /// Whether a request waits for [#enforced].
    public boolean isAwaited() {
        return relaxed && opening.get() > 0;
    }

    /// For the lease thread, after it has sent the exact deadline.
    public void enforced() {
        relaxed = false;
    }
}
