package io.fci.copy.postgresql;

import io.fci.copy.driver.ChildProcesses;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.ServerProcess;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One run of the server. It always begins in recovery and unable to commit, whatever the copy was before.
final class PgServer {
    static final String USER = System.getProperty("user.name");
    static final Duration TIMEOUT = Duration.ofSeconds(3);
    static final String MANAGED_COLUMNS = "current_setting('" + String.join("'), current_setting('", PgConfig.MANAGED)
            + "')";
    private static final long RELOAD_MILLIS = 200;

    final PgConfig config;
    final ServerProcess process;
    final int port;
    /// The other members of its set have every commit, and its successor waits for its exit.
    boolean isSynchronousPrimary;
    private final PgLayout layout;
    private @Nullable PgSession control;
    private long configuredAt;
    private boolean overridden;

    PgServer(PgLayout layout, CopyGoal goal, PgConfig config, PgConfig.Managed managed, Runnable wake)
            throws IOException, InterruptedException, CopyFailure {
        this.layout = layout;
        var timelines = new PgTimelines(layout.wal());
        prepareFiles(timelines);
        SlotFile.prepareStart(layout, goal);
        this.config = config;
        this.port = Integer.parseInt(layout.setting("port"));
        config.removeOverrides();
        config.setPeers(goal.peers());
        config.writeRules();
        config.write(managed);
        config.followSlots(goal);
        Files.deleteIfExists(layout.home().resolve(".s.PGSQL." + port + ".lock"));
        if (config.fixed.promotes() && goal.task() instanceof CopyGoal.Lead lead) {
            timelines.skipTo(lead.term());
            // A standby without hot_standby refuses to start if it has a logical slot.
            PgData.move(layout.data().resolve("standby.signal"), layout.data().resolve("recovery.signal"));
        }
        process = new ServerProcess("PostgreSQL", layout.command("postgres", config.arguments()), layout.environment(),
                wake);
    }

    private void prepareFiles(PgTimelines timelines) throws IOException, CopyFailure {
        var data = layout.data();
        if (PgData.runningServer(data).isPresent()) {
            throw new CopyFailure("PostgreSQL is running in " + data + " outside FCI; stop it");
        }
        Files.deleteIfExists(data.resolve("postmaster.pid"));

        Files.deleteIfExists(data.resolve("promote"));
        markAsStandby();
        Files.deleteIfExists(data.resolve("recovery.signal"));
        timelines.prepareStart();
        removeSlots(data);
    }

    /// Of a server that does not run. One that is started without FCI would keep its WAL for them without a limit.
    static void removeSlots(Path data) throws IOException {
        for (var slot : PgData.list(data.resolve("pg_replslot"))) {
            if (slot.getFileName().toString().startsWith(PgPrimaryAccess.SLOT_PREFIX)) {
                // The server removes a directory of that name itself, if this is interrupted.
                PgData.deleteTree(Files.move(slot, slot.resolveSibling(slot.getFileName() + ".tmp")));
            }
        }
    }

    /// Only a start reads the file. It also keeps a server that somebody starts by hand from taking writes.
    void markAsStandby() throws IOException {
        Files.write(layout.data().resolve("standby.signal"), new byte[0]);
    }

    /// Thread-safe.
    PgSession connect(Duration timeout) throws IOException, InterruptedException {
        try {
            return connect(false, timeout);
        } catch (PgSession.Rejected e) {
            if (!e.code.equals(PgSession.TOO_MANY_CONNECTIONS)) {
                throw e;
            }
            return connect(true, timeout);
        }
    }

    /// See [PgSession#PgSession].
    PgSession connect(boolean sender, Duration timeout) throws IOException, InterruptedException {
        try {
            return new PgSession(layout.home().resolve(".s.PGSQL." + port), USER, sender, timeout);
        } catch (PgSession.Rejected e) {
            if (e.isAuthentication()) {
                config.forcePeerRule();
                reloadRules();
            }
            throw e;
        }
    }

    /// Only the user's own rules admit FCI to other databases than `postgres`. Thread-safe.
    PgSession connectTo(String database) throws IOException {
        return new PgSession(layout.home().resolve(".s.PGSQL." + port), USER, database, false, TIMEOUT);
    }

    /// Thread-safe.
    void reloadRules() throws IOException, InterruptedException {
        if (config.writeRules()) {
            signal("HUP");
        }
    }

    /// The session of the driver's thread. It stays open, so that it needs no free connection when it matters.
    PgSession session() throws IOException, InterruptedException {
        if (control == null) {
            control = connect(TIMEOUT);
        }
        return control;
    }

    void closeSession() throws IOException {
        var last = control;
        control = null;
        if (last != null) {
            last.close();
        }
    }

    void configure(PgConfig.Managed managed, long now) throws IOException, InterruptedException {
        overridden |= config.removeOverrides();
        config.write(managed);
        configuredAt = now;
        session().query("select pg_reload_conf()");
    }

    /// Whether the values are FCI's. If they have not become that in time, it removes the cause.
    ///
    /// @param row begins with [#MANAGED_COLUMNS]
    boolean isConfigured(List<String> row, long now) throws IOException, InterruptedException {
        if (row.subList(0, PgConfig.MANAGED.size()).equals(config.managed().values())) {
            return true;
        }
        if (now - configuredAt >= RELOAD_MILLIS) {
            repair(now);
        }
        return false;
    }

    private void repair(long now) throws IOException, InterruptedException {
        var session = session();
        if (!config.isFrozen() && session.query("select from pg_file_settings where applied limit 1").isEmpty()) {
            config.freeze(Optional.of(config.user.lastValid(session)));
        }
        configure(config.managed(), now);
    }

    /// Whether `ALTER SYSTEM` has overridden a managed setting since the last call.
    boolean takeOverridden() {
        boolean was = overridden;
        overridden = false;
        return was;
    }

    /// A query can hold up the replay for as long as `max_standby_streaming_delay`. A promotion waits for the
/// worker that synchronises slots, which may be waiting for a lost primary.
    void endClientSessions() throws IOException, InterruptedException {
        session().query("select pg_terminate_backend(pid) from pg_stat_get_activity(null)"
                + " where backend_type in ('client backend', 'slotsync worker') and application_name <> 'fci'");
    }

    /// The timeline that it replays, and the end of the WAL that it has there.
    CopyPosition identify() throws IOException, InterruptedException {
        try (var sender = connect(true, TIMEOUT)) {
            var row = sender.row("IDENTIFY_SYSTEM");
            return new CopyPosition(Long.parseLong(row.get(1)), PgTimelines.offset(row.get(2)));
        }
    }

    /// Thread-safe.
    void signal(String name) throws IOException, InterruptedException {
        if (process.isAlive()) {
            layout.run(PgLayout.TOOL_TIMEOUT, "pg_ctl", "kill", name, Long.toString(process.handle().pid()));
        }
    }

    /// The server's own processes with this word in their titles.
    List<ProcessHandle> processes(String kind) {
        return ChildProcesses.of(process.handle()).stream().filter(child -> {
            try {
                return DurableFile.read(Path.of("/proc/" + child.pid() + "/cmdline"))
                        .matches("(?s)postgres: (.*?: )?" + kind + "\\b.*");
            } catch (IOException e) {
                // It has exited.
                return false;
            }
        }).toList();
    }

    /// Ends a shutdown that only waits for the archive. A running archive command goes on, because a kill could leave
    /// half a file in the archive. [PgArchive] takes care of the rest.
    void abandonArchiver() throws IOException, InterruptedException {
        var archiver = processes("archiver");
        if (!archiver.isEmpty() && layout.shutdownCheckpoint().isPresent() && processes("walsender").isEmpty()) {
            archiver.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /// A shutdown waits for the clients of slots, which the removal of the address has just cut off.
    void abandonSlotClients() {
        processes("walsender (?!" + PgPrimaryAccess.ROLE + " )").forEach(ProcessHandle::destroy);
    }

    /// Begins a fast shutdown.
    void shutDown() throws IOException, InterruptedException {
        signal("INT");
        closeSession();
    }

    void kill() throws IOException, InterruptedException {
        ServerProcess.kill(process.handle());
        config.files.discard();
        closeSession();
    }
}
