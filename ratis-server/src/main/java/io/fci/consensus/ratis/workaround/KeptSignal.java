package io.fci.consensus.ratis.workaround;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/// A signal for one thread that is kept until that thread waits. Ratis' own is lost when it comes between the last look and the wait,
/// and an entry then lies until the next heartbeat.
final class KeptSignal extends AwaitForSignal {
    private final Semaphore given = new Semaphore(0);

    KeptSignal() {
        super("appender");
    }

    @Override
    public void await() throws InterruptedException {
        given.acquire();
        given.drainPermits();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signalled = given.tryAcquire(time, unit);
        return given.drainPermits() > 0 || signalled;
    }

    @Override
    public void signal() {
        // The thread does not wait here while its follower cannot be reached, which may be for months.
        if (given.availablePermits() == 0) {
            given.release();
        }
    }
}
