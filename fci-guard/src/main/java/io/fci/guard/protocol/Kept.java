package io.fci.guard.protocol;

import java.util.Optional;

/// A resource that a daemon said was online, and that nobody has begun to stop since: what the next daemon can go on with.
///
/// @param memo what that daemon wrote down for the next one; the guard does not read it
/// @param main the process that was started for it last; empty: it has none
public record Kept(Claim claim, String resource, String memo, Optional<Main> main) {
    /// In place of a memo: a start or stop was interrupted, something is left, and the daemon has to stop it.
    public static final String UNFINISHED = "";

    /// @param ended by `signal` when that is not 0, else with `status`; both mean nothing while it runs
    public record Main(long pid, boolean ended, int status, int signal) {}

    public Kept {
        NameShape.check("resource", resource);
    }
}
