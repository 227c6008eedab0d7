package io.fci.guard.executor.ownership;

/// The sender of a request.
public interface Requester {
    /// The guard itself, which nothing replaces.
    Requester GUARD = () -> true;

    /// False once a newer daemon has connected, or this one's connection has ended.
    boolean isCurrent();
}
