package io.fci.consistency;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Holds one attempt of a client back in the network. The client sees a broken connection, and the node gets the
/// attempt later.
final class RequestDelay {
    private final AtomicBoolean armed = new AtomicBoolean();
    private final AtomicInteger delivered = new AtomicInteger();
    private volatile CountDownLatch release = new CountDownLatch(0);

    /// Delays the first attempt of the call, and delivers the one that was held before.
    <T> T during(Supplier<T> call) {
        deliver();
        release = new CountDownLatch(1);
        armed.set(true);
        try {
            return call.get();
        } finally {
            armed.set(false);
        }
    }

    void deliver() {
        release.countDown();
    }

    /// For a relay at the start of an attempt.
    ///
    /// @return what to wait for, if this attempt is to be held
    Optional<CountDownLatch> take() {
        return armed.getAndSet(false) ? Optional.of(release) : Optional.empty();
    }

    void recordDelivery() {
        delivered.incrementAndGet();
    }

    int delivered() {
        return delivered.get();
    }
}
