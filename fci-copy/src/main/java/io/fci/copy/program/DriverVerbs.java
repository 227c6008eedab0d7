package io.fci.copy.program;

import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/// What a driver does to its server. Each verb is idempotent; docs/development/drivers.md has their contract.
interface DriverVerbs {
    /// @param dataId empty without usable data
    /// @param connected a standby receives from its upstream
    /// @param followers the offset that each connected standby has flushed, by data ID
    /// @param term of its data; empty if the driver does not know terms
    record Report(boolean primary, String dataId, OptionalLong term, long offset, boolean connected,
            Map<String, Long> followers, CopyFacts facts) {}

    /// [#status] throws this before its first report or an adoption, if the server has to be killed and started
    /// differently.
    final class RestartNeeded extends IOException {
        private static final long serialVersionUID = 1L;

        final transient List<String> extraArguments;

        RestartNeeded(String reason, List<String> extraArguments) {
            super(reason);
            this.extraArguments = extraArguments;
        }
    }

    /// Whether the server overwrites its files when it exits in order, even if it has not loaded them.
    default boolean savesAtExit() {
        return false;
    }

    /// Whether the server is empty because it has not loaded its files, which an exit in order would overwrite.
    default boolean ignoresItsFiles() {
        return false;
    }

    /// How far the offset of an idle primary advances at a time. No write of a client has that size.
    default long heartbeatBytes() {
        return 0;
    }

    /// The arguments that the server needs beyond the user's.
    default List<String> serverArguments() {
        return List.of();
    }

    /// A directory on the data volume, as of the last [#status].
    Optional<Path> directory();

    /// Is called before any other verb.
    void open(CopyGoal goal);

    /// May run beside another verb, except [#demote].
    ///
    /// @throws ServerRefusal if the server is alive, but does not let the driver in
    Report status() throws IOException, InterruptedException;

    /// The server's product and major version as of the last [#status], if FCI has never been tested with it.
    default Optional<String> untestedVersion() {
        return Optional.empty();
    }

    /// Whether the server refused new clients for their number, as of the last [#status].
    default boolean connectionsExhausted() {
        return false;
    }

    /// Whether the server has lately kept a request waiting. Only for a driver whose requests all have a timeout.
    default boolean answersSlowly() {
        return false;
    }

    /// Lets requests wait longer for a server that is busy, during which it [#answersSlowly].
    default void waitWhileBusy(boolean waits) {}

    /// The server's configuration file as of the last [#status], if the driver knows it.
    default Optional<Path> configFile() {
        return Optional.empty();
    }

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

    /// @param handsOver whether a standby is expected to receive the last writes, and this may be its only chance. It
    ///        can change during the call
    void demote(BooleanSupplier handsOver) throws IOException, InterruptedException;

    /// A number that changes while a stopping server makes progress with its save.
    default long savedBytes() {
        return 0;
    }

    /// The server has saved its data and exited.
    default void stopped() throws InterruptedException {}

    void waitFor(List<String> dataIds) throws IOException, InterruptedException;

    /// The server has exited before its first answer. The daemon starts it again.
    ///
/// @return a probable cause
    default Optional<String> startFailed(List<String> command) throws InterruptedException {
        return Optional.empty();
    }
}
