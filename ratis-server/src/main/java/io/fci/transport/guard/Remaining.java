package io.fci.transport.guard;

import io.fci.guard.protocol.Kept;
import io.fci.guard.protocol.ToDaemon;
import java.util.List;
import java.util.Optional;

/// What the guard went on running without a daemon.
///
/// @param open ownerships that have a place on this machine
/// @param resources all that runs for them
public record Remaining(List<GroupClaim> open, List<Resource> resources) {
    /// @param memo see [Hands#keep]
    /// @param main its main process, if it has one
    public record Resource(GroupClaim claim, String name, String memo, Optional<Main> main) {
        /// Whether its start or stop was interrupted: it has no memo, and has to be stopped.
        public boolean isUnfinished() {
            return memo.equals(Kept.UNFINISHED);
        }
    }

    /// @param ended by `signal` when that is not 0, else with `status`; both mean nothing while it runs
    public record Main(long pid, boolean ended, int status, int signal) {
        /// How it has ended.
        public String sentence() {
            var process = "process " + pid + " ";
            return switch (status) {
                case ToDaemon.Exited.UNKNOWN -> "its main process has ended";
                case ToDaemon.Exited.NOTHING_LEFT -> process + "exited and left none in the background";
                case ToDaemon.Exited.NO_MEMORY ->
                    process + "was killed by the kernel's out-of-memory killer";
                default -> process + (signal != 0 ? "was killed by signal " + signal : "exited with status " + status);
            };
        }
    }

    public Remaining {
        open = List.copyOf(open);
        resources = List.copyOf(resources);
    }
}
