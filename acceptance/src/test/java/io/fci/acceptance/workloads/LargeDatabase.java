package io.fci.acceptance.workloads;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// PostgreSQL with 1 GB of data, 2 GB of used buffers on the primary, and 200 connections.
public final class LargeDatabase {
    public static final int CONNECTIONS = 200;
    public static final String SETTINGS = "shared_buffers = 2GB\nmax_connections = 300";
    private static final int ACCOUNTS = 1_000_000;
    private static final long GIGABYTE = 1L << 30;
    /// One statement on each line.
    public static final String SCHEMA = """
            create extension pg_prewarm
            create extension pg_buffercache
            create table accounts as select id, 0 balance, repeat(md5(id::text), 32) from generate_series(1, %d) id
            alter table accounts add primary key (id)
            vacuum freeze analyze accounts""".formatted(ACCOUNTS);
    /// With the latency limit, `pgbench` skips the transactions that were due during an outage.
    public static final List<String> STEADY_RATE = List.of("--rate=1000", "--latency-limit=1000", "--time=3600");

    private LargeDatabase() {}

    public interface Sql {
        String run(String address, String statements);
    }

    /// @param script the path of `accounts.sql`
    public static List<String> pgbenchOptions(Path script, List<String> more) {
        return Stream.concat(Stream.of("--no-vacuum", "--client=" + CONNECTIONS, "--define=accounts=" + ACCOUNTS,
                "--file=" + script), more.stream()).toList();
    }

    public static String countSessions(String application) {
        return "select count(*) from pg_stat_activity where application_name = '" + application
                + "' and query like '%accounts%'";
    }

    /// The data fills only half of the buffers. A table whose file is one large hole fills the rest without any I/O.
    ///
    /// @param onPrimary runs a command on the primary's host
    public static void fillBuffers(String primary, List<String> servers, Sql sql,
            Consumer<String[]> onPrimary) {
        if (Long.parseLong(sql.run(primary, "select pg_table_size('accounts')")) < GIGABYTE) {
            throw new AssertionError("the table has less than 1 GB");
        }
        var file = sql.run(primary, "drop table if exists padding; create unlogged table padding ();"
                + " select current_setting('data_directory') || '/' || pg_relation_filepath('padding')");
        onPrimary.accept(new String[]{"truncate", "--no-create", "--size", "" + GIGABYTE, file});
        sql.run(primary, "select pg_prewarm('padding')");
        servers.forEach(address -> sql.run(address, "select pg_prewarm('accounts')"));
        var unused = sql.run(primary, "select count(*) from pg_buffercache where relfilenode is null");
        if (!unused.equals("0")) {
            throw new AssertionError(unused + " buffers are unused");
        }
        // The buffers stay resident, and no clone or rewind has to copy the file.
        sql.run(primary, "drop table padding");
    }
}
