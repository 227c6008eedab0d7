package io.fci.consistency;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// The finished calls of all clients of one run, on one clock. Thread-safe.
final class CallLog {
    private final long origin = System.nanoTime();
    private final AtomicInteger ids = new AtomicInteger();
    private final List<RecordedCall> calls = new ArrayList<>();

    /// Microseconds since the run began.
    long now() {
        return (System.nanoTime() - origin) / 1000;
    }

    String newId() {
        return "r" + ids.incrementAndGet();
    }

    synchronized void add(RecordedCall call) {
        calls.add(call);
    }

    synchronized List<RecordedCall> calls() {
        return List.copyOf(calls);
    }

    /// The number of matching calls that began after `time`.
    synchronized long countSince(long time, Predicate<RecordedCall> matches) {
        return calls.stream()
                .filter(call -> call.start() > time).filter(matches).count();
    }
}
