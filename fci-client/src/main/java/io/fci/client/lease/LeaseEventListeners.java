package io.fci.client.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// The callbacks for one event of a lease, and the thread that waits for it. Thread-safe.
final class LeaseEventListeners {
    private final BooleanSupplier cancelled;
    private final List<Runnable> waiting = new ArrayList<>();

    LeaseEventListeners(BooleanSupplier cancelled) {
        this.cancelled = cancelled;
    }

    /// @param awaitEvent blocks until the event; a failure counts as the event
    synchronized void add(Runnable callback, Runnable awaitEvent) {
        waiting.add(Objects.requireNonNull(callback, "callback"));
        if (waiting.size() == 1) {
            var thread = new Thread(() -> {
                try {
                    awaitEvent.run();
                } finally {
                    runAll();
                }
            }, "fci-lease");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private synchronized List<Runnable> takeAll() {
        List<Runnable> due = cancelled.getAsBoolean() ? List.of() : List.copyOf(waiting);
        waiting.clear();
        return due;
    }

    private void runAll() {
        for (var callback : takeAll()) {
            try {
                callback.run();
            } catch (RuntimeException | Error e) {
                // One failing callback must not keep another from stopping the process.
                var thread = Thread.currentThread();
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
        }
    }
}
