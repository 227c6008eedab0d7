package io.fci.copy.program;

import io.fci.core.replication.CopyGoal;
import io.fci.core.state.FinalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a driver does to its server. Each verb is idempotent; docs/replication.md has their contract.
interface DriverVerbs {
    /// @param dataId empty without usable data
    /// @param connected a standby receives from its upstream
    /// @param followers the offset that each connected standby has flushed, by data ID
    record Report(boolean primary, String dataId, long offset, boolean connected, Map<String, Long> followers) {}

    /// The arguments that the server needs beyond the user's.
    default List<String> serverArguments() {
        return List.of();
    }

    /// A directory on the data volume, as of the last [#status].
    Optional<Path> directory();

    /// Is called before any other verb.
    void open(CopyGoal goal);

    /// May run beside another verb.
    Report status() throws IOException, InterruptedException;

    void adopt() throws IOException, InterruptedException;

    /// @param primary empty: nobody
    /// @return false if the copy has to be rebuilt first
    boolean follow(Optional<CopyGoal.Follow> primary) throws IOException, InterruptedException;

    void rebuild(CopyGoal.Follow primary) throws IOException, InterruptedException;

    /// Why the running rebuild cannot finish, although it keeps trying.
    default Optional<String> rebuildProblem() {
        return Optional.empty();
    }

    void promote(long term) throws IOException, InterruptedException;

    void demote() throws IOException, InterruptedException;

    /// A program's position after a restart shows whether it has kept its data.
    default FinalPosition.Persistence persistence() throws IOException {
        return FinalPosition.Persistence.AT_STOP;
    }

    void waitFor(List<String> dataIds) throws IOException, InterruptedException;
}
