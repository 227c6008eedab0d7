package io.fci.sim;

import io.fci.guard.executor.ownership.PollingThread;
import java.util.function.LongSupplier;

/// A [PollingThread] of the guard on the simulated timeline.
final class WorkerTwin {
    private final Alive guard;
    private final Dice dice;
    private final LongSupplier step;
    private boolean woken;
    /// Numbers the waits, so that only the newest one ends in a step.
    private long waits;

    /// @param step returns the nanoseconds until it is due again, or [PollingThread#IDLE]
    WorkerTwin(Alive guard, Dice dice, LongSupplier step) {
        this.guard = guard;
        this.dice = dice;
        this.step = step;
    }

    void wake() {
        if (!woken) {
            woken = true;
            await(0);
        }
    }

    private void await(long nanos) {
        long number = ++waits;
        guard.after(this, nanos + dice.delay(200 * Timeline.MICRO, 2 * Timeline.MILLI), () -> {
            if (number == waits) {
                woken = false;
                long pause = step.getAsLong();
                if (!woken && pause != PollingThread.IDLE) {
                    await(pause);
                }
            }
        });
    }
}
