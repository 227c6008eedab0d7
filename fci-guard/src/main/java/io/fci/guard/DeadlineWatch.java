package io.fci.guard;

import io.fci.guard.linux.Alarm;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.Steering;
import java.util.concurrent.locks.LockSupport;

/// Wakes the lease thread when the deadline of the lease has passed. That thread sleeps until its next renewal by a clock that stands
/// still while the machine is suspended, and would sleep on afterwards while the groups run. One thread, which wakes about once in a lease.
final class DeadlineWatch {
    private static final long NONE = Long.MIN_VALUE;

    private final Runnable wake;
    private final Thread thread = Thread.ofPlatform().daemon().name("deadline").unstarted(this::run);
    private volatile long deadline = NONE;

    DeadlineWatch(Runnable wake) {
        this.wake = wake;
    }

    void start() {
        thread.start();
    }

    /// @param nanos of [BootClock]; a deadline that is earlier than the last one is noticed with that
    void until(long nanos) {
        deadline = nanos;
        LockSupport.unpark(thread);
    }

    private void run() {
        var alarm = new Alarm();
        long passed = NONE;
        while (true) {
            long next = deadline;
            if (next == passed) {
                LockSupport.park(this);
            } else if (BootClock.now() >= next) {
                passed = next;
                wake.run();
            } else {
                alarm.sleep(() -> Steering.within(next - BootClock.now()));
            }
        }
    }
}
