package io.fci.guard.lease;

import io.fci.guard.protocol.ToDaemon;
import java.util.Optional;

/// A daemon's connection. The lease only reads from it when the daemon was heard; the rest is for whoever performs an [Effect], and
/// does not block.
public interface Daemon {
    long heardNanos();

    /// @param untold the last teardown, if no daemon was told of it
    /// @param holds the incarnation whose lease is held; 0: none
    void welcome(Optional<ToDaemon.TornDown> untold, long holds);

    void send(ToDaemon message);

    /// The lease thread runs.
    void alive();

    /// A newer daemon commands.
    void supersede();

    void close(String why);
}
