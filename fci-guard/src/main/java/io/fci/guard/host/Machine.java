package io.fci.guard.host;

import java.util.List;
import java.util.Optional;

/// What the guard acts on.
public interface Machine {
    Processes processes();

    /// Empty on a machine without cgroups.
    default Optional<Freezers> freezers() {
        return Optional.empty();
    }

    Addresses addresses();

    Tunnels tunnels();

    Gate gate();

    /// Where the daemon lives: apart from the groups, so that ending every group does not end the daemon.
    Processes daemon();

    /// Where programs run that take back what a group did to this machine: apart from the groups, too, as those are ended before.
    Processes undoing();

    /// Sentences about what cannot be done here, for the node's status.
    List<String> concerns();
}
