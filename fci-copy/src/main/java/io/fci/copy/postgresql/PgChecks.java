package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.DurableFile;
import io.fci.copy.wire.LayoutFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Refuses the layouts that the driver cannot handle. It changes nothing.
public final class PgChecks {
    private static final int MIN_VERSION = 15;
    private static final int MAX_SOCKET_PATH = 107;
    private static final List<String> PROGRAMS = List.of("postgres", "pg_ctl", "pg_controldata", "pg_basebackup",
            "pg_rewind", "psql");

    private PgChecks() {}

    /// @param running the group's own copy runs there, under an earlier definition
    public static LayoutFacts beforeCreation(PgLayout layout, boolean source, boolean running)
            throws CopyFailure, IOException, InterruptedException {
        if (running) {
            requireUsable(layout);
            if (PgData.runningServer(layout.data()).isPresent()) {
                requireSameVersion(layout);
            }
        } else {
            beforeStart(layout);
        }
        PgData.requireNoMount(layout.data());
        var settings = new TreeMap<String, String>();
        settings.put("version of PostgreSQL", Integer.toString(layout.version()));
        if (source) {
            beforeAdoption(layout);
        } else {
            requireOwnConfiguration(layout);
        }
        if (!layout.config().startsWith(layout.data()) || source) {
            settings.put("port", layout.setting("port"));
        }
        return new LayoutFacts(settings, source ? PgData.size(layout.data().resolve("base")) : 0, layout.freeBytes(),
                source ? unloggedTables(layout) : 0,
                PgData.runningServer(layout.data()).isPresent() ? Optional.empty() : PgWalEnd.formerData(layout));
    }

    /// Those that have pages, and that a start without FCI would keep. A table's initial fork is empty, unlike an
    /// index's.
    private static int unloggedTables(PgLayout layout) throws IOException, InterruptedException {
        int count = 0;
        if (layout.shutdownCheckpoint().isPresent()) {
            for (var database : PgData.list(layout.data().resolve("base"))) {
                for (var file : Files.isDirectory(database) ? PgData.list(database) : List.<Path>of()) {
                    var name = file.getFileName().toString();
                    if (name.endsWith("_init") && Files.size(file) == 0
                            && file.resolveSibling(name.replace("_init", "")).toFile().length() > 0) {
                        count++;
                    }
                }
            }
        }
        return count;
    }

    static void requireNoUnloggedRows(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        refuseIf(unloggedTables(layout) > 0, LayoutFacts.UNLOGGED);
    }

    static void beforeStart(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        requireUsable(layout);
        var outside = PgData.runningServer(layout.data());
        refuseIf(outside.isPresent(), "PostgreSQL is running in " + layout.data() + " outside FCI (process "
                + outside.orElse(0L) + "); stop it");
    }

    private static void requireUsable(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        var data = layout.data();
        refuseIf(Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0),
                "PostgreSQL does not run as root; give another user");
        for (var program : PROGRAMS) {
            refuseIf(!Files.isExecutable(layout.bin().resolve(program)),
                    layout.bin().resolve(program) + " is not installed");
        }
        refuseIf(!Files.isDirectory(data.getParent()), "the directory " + data.getParent() + " does not exist");
        refuseIf(!Files.isWritable(data.getParent()), PgServer.USER + " cannot write to " + data.getParent()
                + ", where FCI keeps its files and sets other data aside");
        refuseIf(Files.isSymbolicLink(data), data + " is a symbolic link; give its target as data_directory");
        refuseIf(
                Files.exists(data) && !Files.getAttribute(data, "unix:dev")
                        .equals(Files.getAttribute(data.getParent().toRealPath(), "unix:dev")),
                data + " is a mount point, which cannot be set aside; use a directory below it");
        refuseIf(
                (layout.home() + "/.s.PGSQL.65535").getBytes(UTF_8).length > MAX_SOCKET_PATH
                        || layout.home().toString().contains(","),
                "the path " + data + " is too long for a socket beside it, or has a comma");
        refuseIf(!layout.config().startsWith(data) && !Files.isReadable(layout.config()),
                layout.config() + " is missing; create the cluster on every node, or copy its configuration");
        int version = layout.version();
        refuseIf(version < MIN_VERSION,
                "PostgreSQL " + version + " is not supported; use version " + MIN_VERSION + " or later");
    }

    static void beforeAdoption(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        var data = layout.data();
        refuseIf(Files.exists(data) && !Files.isReadable(data), PgServer.USER + " cannot read " + data);
        refuseIf(!Files.exists(data.resolve("global/pg_control")),
                "there is no database in " + data + " to adopt; FCI never creates one");
        requireSameVersion(layout);
        refuseIf(Files.isSymbolicLink(layout.wal()), layout.wal()
                + " is a symbolic link, which a clone would not have; move the WAL into the data directory");
        PgData.requireNoMount(data);
        refuseIf(!PgData.list(data.resolve("pg_tblspc")).isEmpty(),
                "the database has tablespaces, which FCI cannot clone");
        refuseIf(Files.exists(data.resolve("backup_label")) || Files.exists(data.resolve("recovery.signal"))
                || PgData.isUnverified(data),
                data + " holds an unfinished restore or clone; complete its recovery first");
        refuseIf(Files.exists(data.resolve("standby.signal")) && !Files.exists(data.resolve(PgData.ID_FILE)),
                data + " is a standby of another server; adopt the primary, or promote this one first");
        refuseIf("minimal".equals(layout.control().get("wal_level setting")),
                "the database last ran with wal_level = minimal; set it to replica, then start and stop the server"
                        + " once");
        requireOwnConfiguration(layout);
    }

    private static void requireSameVersion(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        var version = DurableFile.read(layout.data().resolve("PG_VERSION")).strip();
        refuseIf(!version.equals(Integer.toString(layout.version())), "the data in " + layout.data() + " is of version "
                + version + ", and the programs in " + layout.bin() + " are not");
    }

    static void requireOwnConfiguration(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        if (layout.config().startsWith(layout.data())) {
            return;
        }
        var start = layout.config().resolveSibling("start.conf");
        refuseIf(DurableFile.read(start).lines().anyMatch(line -> line.matches("\\s*auto\\s*(#.*)?")),
                "the system would start this cluster at boot; write 'manual' to " + start);
        var configured = Path.of(layout.setting("data_directory"));
        refuseIf(!configured.equals(layout.data()) && !configured.equals(layout.config().getParent()),
                layout.config() + " has its data in " + configured + ", not in " + layout.data()
                        + "; give that as data_directory");
    }

    private static void refuseIf(boolean condition, String reason) throws CopyFailure {
        if (condition) {
            throw new CopyFailure(reason);
        }
    }
}
