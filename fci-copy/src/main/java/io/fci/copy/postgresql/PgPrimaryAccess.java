package io.fci.copy.postgresql;

import io.fci.copy.driver.ToolRun;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyPosition;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// How a copy reaches the primary that it follows. The password is in a file, never in a command or a setting.
record PgPrimaryAccess(PgLayout layout, CopyGoal.Follow primary, String node) {
    static final String ROLE = "fci_replication";
    static final String SLOT_PREFIX = "fci_";
    private static final long DOWNLOAD_CHUNK_BYTES = 8 << 20;
    private static final int MAX_NODE_CHARACTERS = 30;
    /// TCP backs off for seconds after a short partition. A new connection is faster, and frees the slot.
    private static final String STREAMING = " keepalives_idle=1 keepalives_interval=1 tcp_user_timeout=1500"
            + " options='-c tcp_keepalives_idle=1 -c tcp_keepalives_interval=1 -c tcp_user_timeout=1500'";
    private static final String TOOLS = " dbname=postgres keepalives_idle=5 keepalives_interval=2 keepalives_count=10"
            + " options='-c statement_timeout=0 -c search_path=pg_catalog -c tcp_keepalives_idle=5 -c"
            + " tcp_keepalives_interval=2 -c jit=off -c default_transaction_isolation=read\\\\ committed'";

    /// A slot exists only on the primary of its epoch, so a copy cannot attach to any other server.
    static String slot(long epoch, String node) {
        var name = node.length() <= MAX_NODE_CHARACTERS
                ? node
                : node.substring(0, MAX_NODE_CHARACTERS) + Integer.toHexString(node.hashCode());
        return SLOT_PREFIX + epoch + "_" + name.replace('-', '_');
    }

    static Path passwordFile(PgLayout layout) {
        return layout.home().resolve("pgpass");
    }

    String slot() {
        return slot(primary.epoch(), node);
    }

    String forStreaming(String dataId) {
        return common() + STREAMING + " dbname=postgres application_name=" + dataId;
    }

    String forTools() {
        return common() + TOOLS + " application_name=fci";
    }

    private String common() {
        return "host=" + primary.host().replace("[", "").replace("]", "") + " port=" + primary.port() + " user=" + ROLE
                + " passfile='" + passwordFile(layout) + "' gssencmode=disable connect_timeout=5"
                + PgTls.options(layout);
    }

    /// Fails unless the server is still the primary of the epoch.
    ///
    /// @param column an expression
    String ask(String column, Duration timeout) throws IOException, InterruptedException {
        var answer = run("select 'primary ' || (" + column + ") from pg_replication_slots where slot_name = '" + slot()
                + "' and not pg_is_in_recovery()", timeout);
        if (!answer.startsWith("primary")) {
            throw new IOException("the server on " + primary.host() + " is not the primary of this epoch");
        }
        return answer.substring("primary".length()).strip();
    }

    /// See [PgData#systemIdentifier].
    String systemIdentifier() throws IOException, InterruptedException {
        return ask("encode(pg_read_binary_file('global/pg_control', 0, 8, false), 'hex')", PgLayout.TOOL_TIMEOUT);
    }

    /// Where the earlier timelines end.
    List<CopyPosition> history() throws IOException, InterruptedException {
        return PgTimelines.ancestors(ask(historyColumn(), PgLayout.TOOL_TIMEOUT));
    }

    String historyColumn() {
        return "encode(pg_read_binary_file('pg_wal/" + PgTimelines.fileName(primary.term()) + "'), 'escape')";
    }

    /// As a WAL sender, which needs no free connection: commits that wait for this copy may hold them all.
    String run(String sql, Duration timeout) throws IOException, InterruptedException {
        return psql(asSender(), sql, timeout);
    }

    /// Runs a replication command without a time limit, and throws any error other than that of this SQLSTATE. `psql`
    /// exits with 1 also after a backup that has succeeded, because it expects no rows after the data.
    boolean failsWith(String code, String command) throws IOException, InterruptedException {
        var run = ToolRun.of(layout.command("psql", List.of("--no-psqlrc", "--no-password", "--output=/dev/null",
                "--set=VERBOSITY=sqlstate", "--dbname", asSender(), "--command", command)), Map.of("LC_ALL", "C"),
                PgPrimary.UNBOUNDED);
        if (run.errors().lines().anyMatch(line -> line.endsWith(" " + code))) {
            return true;
        }
        // The classes 00 and 01 are notices and warnings.
        if (run.status() != 1 || !run.errors().lines().allMatch(line -> line.matches(".* 0[01][0-9A-Z]{3}"))) {
            run.require();
        }
        return false;
    }

    /// Copies a file of the server's data directory. The result is shorter if the file is missing or vanishes.
    void download(String name, long bytes, Path target) throws IOException, InterruptedException {
        var encoded = target.resolveSibling(target.getFileName() + ".base64");
        try (var out = Files.newOutputStream(target)) {
            for (long offset = 0; offset < bytes; offset += DOWNLOAD_CHUNK_BYTES) {
                psql(asSender(), "select encode(pg_read_binary_file(" + PgConfig.quoted(name) + ", " + offset + ", "
                        + DOWNLOAD_CHUNK_BYTES + ", true), 'base64')", PgLayout.TOOL_TIMEOUT, "--output=" + encoded);
                try (var in = Base64.getMimeDecoder().wrap(new BufferedInputStream(Files.newInputStream(encoded)))) {
                    in.transferTo(out);
                }
            }
        } finally {
            Files.deleteIfExists(encoded);
        }
    }

    private String asSender() {
        return forTools() + " replication=database";
    }

    /// Fails if a WAL receiver would get no connection.
    void requireStreamingConnection() throws IOException, InterruptedException {
        psql(forTools() + " replication=true", "IDENTIFY_SYSTEM", PgLayout.TOOL_TIMEOUT);
    }

    /// The same access to the copy on another host.
    PgPrimaryAccess at(String host) {
        return new PgPrimaryAccess(layout, new CopyGoal.Follow(host, primary.port(), 0, 0, CopyPosition.UNKNOWN), node);
    }

    /// Fails if `pg_rewind` would get no connection.
    void requireOrdinaryConnection() throws IOException, InterruptedException {
        runAsClient("select");
    }

    void runAsClient(String sql) throws IOException, InterruptedException {
        psql(forTools(), sql, PgLayout.TOOL_TIMEOUT);
    }

    private String psql(String connection, String sql, Duration timeout, String... options)
            throws IOException, InterruptedException {
        return layout.run(timeout, "psql", Stream.concat(Stream.of(options), Stream.of("--no-psqlrc", "--no-password",
                "--no-align", "--tuples-only", "--quiet", "--dbname", connection, "--command", sql))
                .toArray(String[]::new));
    }
}
