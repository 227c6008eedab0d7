package io.fci.guard.executor.ownership;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// A thread that repeats one step, and sleeps until the step is due again or another thread wakes it. An exception
/// in the step ends the guard.
public final class PollingThread {
    /// Returned by a step that has nothing to do until it is woken.
    public static final long IDLE = Long.MAX_VALUE;

    private final Thread thread;
    /// A step that waits for something may consume the thread's own wake-up.
    private volatile boolean woken;

    /// @param step returns the nanoseconds until it is due again, or [#IDLE]
    public PollingThread(String name, LongSupplier step) {
        thread = Thread.ofPlatform().daemon().stackSize(Chores.HAND_STACK_BYTES).name(name).unstarted(() -> run(step));
        thread.start();
    }

    /// Does not block.
    public void wake() {
        woken = true;
        LockSupport.unpark(thread);
    }

    private void run(LongSupplier step) {
        for (long pause = IDLE;;) {
            if (!woken && pause == IDLE) {
                LockSupport.park(this);
                continue;
            }
            if (!woken) {
                LockSupport.parkNanos(this, pause);
            }
            woken = false;
            pause = step.getAsLong();
        }
    }
}
