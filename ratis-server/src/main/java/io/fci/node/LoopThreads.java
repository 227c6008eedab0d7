package io.fci.node;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops the thread of a loop when the daemon closes.
final class LoopThreads {
    private static final Logger LOG = LoggerFactory.getLogger(LoopThreads.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private LoopThreads() {}

    /// Interrupts the thread and waits briefly, so that a stuck loop cannot delay the daemon's exit.
    static void stop(Thread loop) {
        loop.interrupt();
        try {
            if (!loop.join(STOP_TIMEOUT)) {
                LOG.warn("Thread did not stop in time: thread={} timeout={}ms", loop.getName(),
                        STOP_TIMEOUT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
