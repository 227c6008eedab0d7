package io.fci.acceptance.workloads;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.Lab;
import io.fci.acceptance.Tool;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// PostgreSQL with 1 GB of data, 2 GB of used buffers on the primary, and 200 connections.
final class PostgresWorkload extends DatabaseWorkload {
    private static final Path LEDGER = Path.of(System.getProperty("fci.root"), "scripts/lib/pg_ledger.py");
    private static final long GIGABYTE = 1L << 30;
    private static final int ACCOUNTS = 1_000_000;
    private static final int CONNECTIONS = 200;
    private static final int TRANSACTIONS_PER_SECOND = 1_000;

    PostgresWorkload(Lab lab) {
        super(lab, "postgres", 5432);
    }

    @Override
    public void create() {
        addVolumes();
        var version = version();
        var config = "/etc/postgresql/" + version + "/main";
        lab.plan.nodes().forEach(node -> sh(node,
                "printf '%s\\n' 'shared_buffers = 2GB' 'max_connections = 300' >> " + config + "/postgresql.conf"));
        // Cloning the finished table takes less time than replicating its creation.
        sh("n1", """
                cd /
                runuser -u postgres -- %s --single -F -c exit_on_error=on -D %s postgres <<SQL
                create extension pg_prewarm
                create extension pg_buffercache
                create table accounts as select id, 0 balance, repeat(md5(id::text), 32) from generate_series(1, %d) id
                alter table accounts add primary key (id)
                vacuum freeze analyze accounts
                SQL
                sync -f %s
                """.formatted(program("postgres"), config, ACCOUNTS, VOLUME));
        administrator.create(Map.of(endpoint.group(), """
                replication: {data_from: n1}
                resources:
                  - {id: pg, postgresql: {cluster: %s/main}}
                  - {id: ip, depends_on: [{any_of: [pg]}], ip_address: {address: %s/24}}
                """.formatted(version, endpoint.address())));
    }

    /// The data fills only half of the buffers. A table whose file is one large hole fills the rest without any I/O.
    @Override
    public void prepare() {
        var primary = awaitCopies().owner();
        assertThat(number("select pg_table_size('accounts')")).as("bytes of data").isGreaterThanOrEqualTo(GIGABYTE);
        var file = sql(endpoint.address(), "drop table if exists padding; create unlogged table padding ();"
                + " select current_setting('data_directory') || '/' || pg_relation_filepath('padding')");
        lab.onNode(primary, "truncate", "--no-create", "--size", "" + GIGABYTE, file).orFail();
        sql(endpoint.address(), "select pg_prewarm('padding')");
        lab.plan.addresses().forEach(address -> sql(address, "select pg_prewarm('accounts')"));
        assertThat(number("select count(*) from pg_buffercache where relfilenode is null")).as("unused buffers")
                .isZero();
        // The buffers stay resident, and no clone or rewind has to copy the file.
        sql(endpoint.address(), "drop table padding");
    }

    @Override
    public List<Long> servers(String node) {
        return Census.mainProcesses(node, commandLine -> commandLine.getFirst().endsWith("/bin/postgres"));
    }

    @Override
    public Clients startClients(Path directory) {
        // Sessions of the previous row may still be closing.
        var application = UUID.randomUUID().toString();
        var clients = new DatabaseClients(lab, endpoint, LEDGER, directory,
                List.of(startPgbench(application, TextFiles.write(directory.resolve("pgbench"), ""))));
        try {
            eventually("all sessions are connected", Administrator.LIMIT,
                    () -> number("select count(*) from pg_stat_activity where application_name = '" + application
                            + "' and query like '%accounts%'"),
                    sessions -> sessions == CONNECTIONS);
            return clients;
        } catch (Throwable e) {
            clients.close();
            throw e;
        }
    }

    /// With the latency limit, it skips the transactions that were due during an outage.
    private Tool startPgbench(String application, Path log) {
        return Tool.start(lab.inNamespace("client", "sh", "-c", "exec \"$@\" > \"$0\" 2>&1", log.toString(),
                program("pgbench"), "--no-vacuum", "--client=" + CONNECTIONS, "--rate=" + TRANSACTIONS_PER_SECOND,
                "--latency-limit=1000", "--time=3600", "--define=accounts=" + ACCOUNTS,
                "--file=" + lab.bring("workloads/accounts.sql"),
                connection(endpoint.address()) + " application_name=" + application));
    }

    private long number(String query) {
        return Long.parseLong(sql(endpoint.address(), query));
    }

    private String sql(String address, String statements) {
        return lab.onClient("psql", "-XAtq", "-c", statements, connection(address)).orFail().out().strip();
    }

    private static String connection(String address) {
        return "host=" + address + " user=postgres dbname=postgres sslmode=disable";
    }

    private String program(String name) {
        return "/usr/lib/postgresql/" + version() + "/bin/" + name;
    }

    private String version() {
        return sh("n1", "ls /etc/postgresql");
    }

    private String sh(String node, String script) {
        return lab.onNode(node, "sh", "-ec", script).orFail().out().strip();
    }
}
