package io.fci.acceptance;

import static io.fci.testing.TestTimeouts.scaled;

import java.time.Duration;

/// Ends a process, and what it started, when its time is over: nothing else ends the reading of a pipe.
final class Limit implements AutoCloseable {
    private final Thread thread;

    Limit(Process process, Duration time) {
        thread = Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(scaled(time));
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
