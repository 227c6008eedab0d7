package io.fci.resource;

import io.fci.transport.guard.GroupClaim;
import java.time.Duration;
import java.util.Map;

/// Connects the agents to the copies of replicated data on this node. Thread-safe.
public interface CopyControl {
    /// For a machine that runs no processes.
    CopyControl NONE = new CopyControl() {
    };

    /// The agent that promotes and demotes the group's copy.
    default Agent role(GroupClaim claim, Ending ending) {
        return new NetworkNameAgent();
    }

    /// Notes a new start of the process that runs a copy.
    ///
    /// @param ending is ended if that process hangs
    /// @return the variables that it needs
    default Map<String, String> supervise(GroupClaim claim, Ending ending) {
        return Map.of();
    }

    /// Whether the server of this copy is stopping, and a kill would lose a save that makes progress.
    default boolean isSaving(GroupClaim claim) {
        return false;
    }

    /// Lets the primary of a group that is about to stop do its slow work while clients can still reach it.
    default void prepareStop(GroupClaim claim, Duration limit) throws InterruptedException {}
}
