package io.fci.guard.executor.service;

import io.fci.guard.linux.Signalable;
import io.fci.guard.protocol.HandsAnswer;
import java.util.function.Consumer;

/// A main process of a resource that is not ready as soon as it runs, and may be followed by another one.
public interface Service extends Signalable {
    /// Of the process that was started, by which everybody else knows it.
    int pid();

    /// Answers when it is ready, and in any case when the time is up.
    void listen(int limitMillis, Consumer<HandsAnswer> reply);
}
