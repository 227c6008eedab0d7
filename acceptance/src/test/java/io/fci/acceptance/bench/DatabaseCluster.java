package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.client.FailoverInstance;
import io.fci.v1.Postgresql;
import io.fci.v1.Replication;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// PostgreSQL on three machines under FCI or Patroni, as its clients see it.
///
/// @param switchOver from the first node to the second; returns when the cluster manager says that it is done
/// @param ready whether the cluster manager would fail over or switch over now
record DatabaseCluster(Testbed testbed, BiConsumer<String, String> switchOver, BooleanSupplier ready) {
    static final String ADDRESS = Testbed.NET + ".0.51";
    static final Duration PATIENCE = Duration.ofSeconds(180);

    static DatabaseCluster of(FciCluster cluster, String settings) {
        var testbed = cluster.testbed;
        Machine.run("scripts/three-nodes", "postgres");
        // Patroni's cluster has no TLS either.
        testbed.nodes().forEach(node -> testbed
                .on(node, "sh", "-ec", "cd /etc/postgresql/*/main; echo \"$0\" > conf.d/bench.conf",
                        "ssl = off\n" + settings)
                .orFail());
        var version = testbed.on("n1", "ls", "/etc/postgresql").orFail().out().strip();
        cluster.client.groups().create(FailoverInstance.named("db").address(ADDRESS + "/16").postgresql(
                Postgresql.newBuilder().setCluster(version + "/main").build(),
                Replication.newBuilder().setDataFrom("n1").build()).toGroup());
        return new DatabaseCluster(testbed, (_, to) -> cluster.move("db", to),
                () -> cluster.awaitOnline("db").getStandbyNodesCount() == 2);
    }

    static DatabaseCluster ofPatroni(Testbed testbed) {
        Function<String, String> api = node -> "http://" + testbed.plan().address(node) + ":8008/";
        return new DatabaseCluster(testbed,
                (from, to) -> Machine.run("curl", "-sf", "-d",
                        "{\"leader\": \"" + from + "\", \"candidate\": \"" + to + "\"}",
                        api.apply(from) + "switchover"),
                () -> testbed.nodes().stream().filter(
                        node -> Machine.attempt(List.of("curl", "-sfm", "2", api.apply(node) + "sync")).code() == 0)
                        .count() == 2);
    }

    /// Empty if it fails.
    static String sql(String host, String query) {
        return Machine
                .attempt(List.of("psql", "-XAtq", "host=" + host + " user=postgres connect_timeout=2", "-c", query))
                .out().strip();
    }

    /// Returns the primary, once both standbys are synchronous and have caught up.
    String settle() {
        eventually("both standbys are synchronous", PATIENCE, () -> {
            Machine.pass(Duration.ofMillis(300));
            return sql(ADDRESS,
                    "select count(*) from pg_stat_replication where sync_state = 'sync' and sent_lsn - replay_lsn <"
                            + " 1e6")
                    .equals("2")
                    && ready.getAsBoolean();
        }, Boolean::booleanValue);
        return testbed.nodes().stream()
                .filter(node -> sql(testbed.plan().address(node), "select pg_is_in_recovery()").equals("f")).findFirst()
                .orElseThrow();
    }

    /// Changes with every restart and promotion.
    List<String> runs() {
        return testbed.plan().addresses().stream()
                .map(host -> sql(host, "select pg_postmaster_start_time(), pg_is_in_recovery()")).toList();
    }
}
