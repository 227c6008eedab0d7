package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.acceptance.Tool;
import io.fci.acceptance.workloads.LargeDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The workload suite's [LargeDatabase] in a benchmark's cluster.
final class BusyDatabase {
    private static final Path SCRIPT = Path.of("acceptance/src/test/resources/lab/workloads/accounts.sql");
    private static final Duration WARM_UP = Duration.ofSeconds(4);

    private final DatabaseCluster cluster;

    BusyDatabase(DatabaseCluster cluster) {
        this.cluster = cluster;
        cluster.settle();
        LargeDatabase.SCHEMA.lines().forEach(statement -> DatabaseCluster.sql(DatabaseCluster.ADDRESS, statement));
        DatabaseCluster.sql(DatabaseCluster.ADDRESS, "checkpoint");
    }

    /// @param action is given the primary
    void underLoad(Consumer<String> action) {
        var primary = cluster.settle();
        LargeDatabase.fillBuffers(DatabaseCluster.ADDRESS, cluster.testbed().plan().addresses(), DatabaseCluster::sql,
                command -> cluster.testbed().on(primary, command).orFail());
        cluster.settle();
        var application = UUID.randomUUID().toString();
        var command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" > /dev/null 2>&1", "sh"));
        command.addAll(pgbench(application, LargeDatabase.STEADY_RATE));
        try (var _ = Tool.start(command)) {
            eventually("all sessions are connected", DatabaseCluster.PATIENCE,
                    () -> DatabaseCluster.sql(DatabaseCluster.ADDRESS, LargeDatabase.countSessions(application)),
                    Integer.toString(LargeDatabase.CONNECTIONS)::equals);
            Machine.pass(WARM_UP);
            action.accept(primary);
        }
    }

    double commitsPerSecond() {
        cluster.settle();
        var printed = Machine.attempt(pgbench("commits", List.of("--time=6"))).orFail().out();
        return Double.parseDouble(printed.replaceAll("(?s).*tps = ([0-9.]+).*", "$1"));
    }

    private static List<String> pgbench(String application, List<String> options) {
        return Stream.of(List.of("pgbench"), LargeDatabase.pgbenchOptions(SCRIPT, options),
                List.of("host=" + DatabaseCluster.ADDRESS + " user=postgres application_name=" + application))
                .flatMap(List::stream).toList();
    }
}
