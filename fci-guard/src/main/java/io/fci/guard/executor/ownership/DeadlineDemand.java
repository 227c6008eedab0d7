package io.fci.guard.executor.ownership;

import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.HandsReason;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/// Ensures that the launcher has the lease's exact deadline whenever an epoch is open. Without an open epoch, the lease
/// thread may relax the deadline.
///
/// Each side writes its own flag before it reads the other's, so at least one of them sees the other. The lease thread
/// never waits.
public final class DeadlineDemand {
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final long POLL_NANOS = 100_000;

    private final AtomicInteger opening = new AtomicInteger();
    private volatile boolean relaxed;
    private volatile Runnable wakeLeaseThread = () -> {};

    /// @param wake must not block
    public void onDemand(Runnable wake) {
        wakeLeaseThread = wake;
    }

    /// Returns when the deadline is exact. The caller then lists its epoch, and calls [#endOpen] whatever the result.
    public void beginOpen() throws RefusedException {
        opening.incrementAndGet();
        long end = BootClock.now() + TIMEOUT_NANOS;
        if (relaxed) {
            wakeLeaseThread.run();
        }
        while (relaxed) {
            if (BootClock.now() > end) {
                endOpen();
                throw new RefusedException(HandsReason.BUSY, "the launcher has not been given the lease's deadline");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    public void endOpen() {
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
