package io.fci.guard.testbed;

import static io.fci.testing.TestTimeouts.scaled;

import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/// Waits for a value, with a deadline.
public final class Deadline {
    private Deadline() {}

    public static void until(String what, long millis, Callable<Boolean> holds) throws Exception {
        long end = System.nanoTime() + scaled(millis * 1_000_000L);
        while (true) {
            // Read before the look: whoever stood still himself until it was too late looks once more.
            boolean late = System.nanoTime() > end;
            if (holds.call()) {
                return;
            }
            if (late) {
                throw new AssertionError("after " + millis + " ms still not: " + what);
            }
            LockSupport.parkNanos(2_000_000);
        }
    }
}
