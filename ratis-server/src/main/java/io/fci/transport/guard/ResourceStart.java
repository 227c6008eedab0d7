package io.fci.transport.guard;

import java.util.Optional;

/// One start within [Hands#openAndStart].
public sealed interface ResourceStart {
    String resource();

    /// As [Hands#addAddress].
    record OfAddress(String resource, Address address) implements ResourceStart {}

    /// As [Hands#spawn].
    record OfProcess(String resource, MainProcess process) implements ResourceStart {}

    /// @param pid of a process that was started; otherwise 0
    /// @param millis how long the start took
    record Outcome(long pid, Optional<HandsRefused> refusal, long millis) {}
}
