package io.fci.guard.executor.service;

import io.fci.guard.protocol.HandsAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Who waits for a process to be ready, each for as long as it said. Used by several threads.
final class Listeners {
    private record Listener(Consumer<HandsAnswer> reply, Future<?> limit) {}

    private final Kin kin;
    private final List<Listener> all = new ArrayList<>();

    Listeners(Kin kin) {
        this.kin = kin;
    }

    /// @param late the answer when the time is up
    synchronized void add(int limitMillis, Consumer<HandsAnswer> reply, Supplier<HandsAnswer> late) {
        all.add(new Listener(reply, kin.timeout(limitMillis, () -> timeIsUp(reply, late))));
    }

    private void timeIsUp(Consumer<HandsAnswer> reply, Supplier<HandsAnswer> late) {
        var answer = late.get();
        synchronized (this) {
            if (!all.removeIf(listener -> listener.reply() == reply)) {
                return;
            }
        }
        reply.accept(answer);
    }

    void answer(HandsAnswer answer) {
        List<Listener> waiting;
        synchronized (this) {
            waiting = List.copyOf(all);
            all.clear();
        }
        waiting.forEach(listener -> {
            listener.limit().cancel(false);
            listener.reply().accept(answer);
        });
    }
}
