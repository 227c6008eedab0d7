package io.fci.guard.containment;

import java.util.List;
import java.util.function.Consumer;

/// How to react when a resource runs something that the lease does not reliably cover.
///
/// @param arguments of the resource's program; for a unit they include its name
/// @param enforce fail the resource; otherwise only report it
/// @param fail kills the resource and records the given reason
public record EscapePolicy(Kind kind, List<String> arguments, boolean enforce, Consumer<String> fail) {
    public enum Kind {
        /// Only the kill stops it when the lease expires.
        PROCESS,
        /// The same, and the resource's own cgroup holds only the program that attends a systemd unit.
        UNIT,
        /// The guard runs its stop action even when the lease has expired, so it may use a service manager.
        WITH_STOP_ACTION
    }
}
