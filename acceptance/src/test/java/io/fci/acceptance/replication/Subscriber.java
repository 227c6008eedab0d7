package io.fci.acceptance.replication;

import static io.fci.acceptance.Eventually.eventually;

import java.util.List;

/// A server on the lab's client that subscribes to the table `ledger` through the group's address.
final class Subscriber implements AutoCloseable {
    private static final String DIGEST = "select count(*), sum(n) from ledger";

    private final PostgresLab db;
    private final String data;

    Subscriber(PostgresLab db) {
        this.db = db;
        this.data = db.lab.file("subscriber").toString();
        db.lab.onClient("install", "-d", "-o", "postgres", data).orFail();
        run("initdb --no-sync --locale C -A trust");
        run("pg_ctl start -l log -o '-F -k " + data + " --wal_retrieve_retry_interval=1s --wal_receiver_timeout=10s'");
    }

    private void run(String command) {
        db.lab.onClient("sh", "-ec",
                "cd $0; runuser -u postgres -- " + PostgresLab.NEWER_PREFIX + "/bin/" + command + " -D $0", data)
                .orFail();
    }

    private String sql(String statement) {
        return db.lab.onClient("psql", "-XAtq", "-h", "127.0.0.1", "-U", "postgres", "-c", statement).orFail().out()
                .strip();
    }

    void subscribe(String slot) {
        db.sql("n1", "create publication ledger for table ledger");
        sql("create table ledger (n bigint primary key)");
        sql("create subscription " + slot + " connection 'host=" + db.address
                + " tcp_user_timeout=5000 keepalives_idle=5'"
                + " publication ledger with (failover, copy_data = false)");
    }

    /// An extra row would be one that a failover has undone.
    void awaitSameRowsAs(String primary) {
        eventually("the subscriber has the primary's rows", GroupCopies.LIMIT,
                () -> List.of(sql(DIGEST), db.sql(primary, DIGEST)), both -> both.getFirst().equals(both.getLast()));
    }

    @Override
    public void close() {
        run("pg_ctl stop -m immediate");
    }
}
