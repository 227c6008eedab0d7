package io.fci.guard;

import io.fci.guard.linux.Alarm;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.Steering;
import java.util.concurrent.locks.LockSupport;

/// Wakes the lease thread when the deadline of the lease has passed. That thread sleeps until its next renewal by a clock that stands
/// still while the machine is suspended, and would sleep on afterwards while the groups run. It wakes about once in a lease.
final class DeadlineWatch {
    private static final long NONE = Long.MIN_VALUE;
    private static final long POLL_NANOS = 2_000_000;

    private final Runnable wake;
    private final Thread sleeper = Thread.ofPlatform().daemon().name("deadline").unstarted(() -> run(false));
    /// An alarm cannot be interrupted, so a second thread polls while the deadline is earlier than a previous one.
    private final Thread poller = Thread.ofPlatform().daemon().name("early deadline").unstarted(() -> run(true));
    private volatile long deadline = NONE;
    private volatile long latest = NONE;

    DeadlineWatch(Runnable wake) {
        this.wake = wake;
    }

    void start() {
        sleeper.start();
        poller.start();
    }

    /// Called by one thread.
    ///
    /// @param nanos of [BootClock]
    void until(long nanos) {
        long before = latest;
        latest = Math.max(before, nanos);
        deadline = nanos;
        LockSupport.unpark(nanos < before ? poller : sleeper);
    }

    private void run(boolean early) {
        var alarm = new Alarm();
        long passed = NONE;
        while (true) {
            long next = deadline;
            if (next == passed || early != next < latest) {
                LockSupport.park(this);
            } else if (BootClock.now() >= next) {
                passed = next;
                wake.run();
            } else {
                alarm.sleep(
                        () -> Math.min(early ? POLL_NANOS : Long.MAX_VALUE, Steering.within(next - BootClock.now())));
            }
        }
    }
}
