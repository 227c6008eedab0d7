package io.fci.acceptance.storage;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.DebianMachines;
import io.fci.acceptance.Lab;
import io.fci.acceptance.Plan;
import io.fci.acceptance.Stall;
import io.fci.acceptance.Tool;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;

/// Debian's PostgreSQL, as a unit with its file system on shared storage under `lease-and-fence`, keeps an open
/// transaction through a pause. The profile and the suspension limit are those of a new cluster.
@Tag("agents")
@TestInstance(Lifecycle.PER_CLASS)
class OpenTransactionIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final String ADDRESS = "10.77.0.51";
    private static final String DIRECTORY = "var/lib/postgresql/15";

    @AutoClose
    private DebianMachines machines;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void up() {
        machines = DebianMachines.up();
        machines.share("acceptance/src/test/resources/lab/databases");
        machines.share("scripts/lib/fence_lab");
        machines.addDisk("pg-unit", "512M");
        machines.onAll("/packages/databases/prepare machine && install /packages/fence_lab /usr/sbin/"
                + " && install -d -m 777 /packages/power");
        machines.on("n1", """
                set -e
                mkfs.ext4 -q /dev/pg-unit
                mount /dev/pg-unit /mnt
                install -d -o postgres -g postgres -m 700 /mnt/main
                runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb --no-sync --auth=trust /mnt/main
                umount /mnt
                """).orFail();
        machines.install();
        machines.cluster("vm");
        for (var node : machines.nodes()) {
            machines.on("n1", "fci node fencing " + node + " --set switch --agent fence_lab --param plug=" + node
                    + " --param switch=/packages/power").orFail();
        }
        machines.on("n1", "fci create -f /packages/databases/pg-unit.yaml").orFail();
        try (var client = psql()) {
            assertThat(ask(client, "create table orders (name text); create table load (n serial); select 'made'"))
                    .isEqualTo("made");
        }
    }

    @Test
    void itSurvivesAPauseOfTheWholeNetwork() {
        assertTransactionSurvives("network", network());
    }

    /// The writer waits in the kernel, so the freeze stays incomplete until after the node has resumed.
    @Test
    void itSurvivesAPauseOfStorageAndNetworkUnderWriteLoad() {
        var mounted = machines.root(machines.owner("n1", "pg-unit")).orElseThrow().resolve(DIRECTORY);
        try (var writer = psql(); var reader = psql()) {
            writer.say("insert into load select nextval('load_n_seq') from generate_series(1, 100) \\watch 0.01");
            awaitMoreLoad(reader);
            assertTransactionSurvives("storage", network().and(Stall.disks(List.of(mounted), PAUSE.plusSeconds(1))));
            awaitMoreLoad(reader);
        }
    }

    private void assertTransactionSurvives(String name, Stall stall) {
        var owner = machines.owner("n1", "pg-unit");
        long suspensions = suspensions();
        try (var client = psql()) {
            var transaction = ask(client, "begin; insert into orders values ('" + name + "') returning txid_current()");
            stall.run();
            assertThat(ask(client, "select txid_current()")).as("the same transaction").isEqualTo(transaction);
            assertThat(ask(client, "commit; select txid_status(" + transaction + ")")).isEqualTo("committed");
        }
        try (var other = psql()) {
            assertThat(ask(other, "select count(*) from orders where name = '" + name + "'")).isEqualTo("1");
        }
        machines.awaitNodes();
        assertThat(machines.owner("n1", "pg-unit")).isEqualTo(owner);
        eventually("the suspension is in the history", LIMIT, this::suspensions, now -> now > suspensions);
        assertThat(DebianMachines.PACKAGES.resolve("power")).as("requests to power a node off").isEmptyDirectory();
    }

    private long suspensions() {
        return machines.on("n1", "fci history -o json").orFail().out().lines()
                .filter(line -> line.contains("LEASE_SUSPENDED")).count();
    }

    private static Stall network() {
        return Stall.network(Plan.DEFAULT, DebianMachines.NODES, PAUSE);
    }

    private static void awaitMoreLoad(Tool reader) {
        var rows = ask(reader, "select count(*) from load");
        eventually("the writer adds rows", LIMIT, () -> ask(reader, "select count(*) from load"),
                now -> !now.equals(rows));
    }

    /// It exits at the first error, so it never connects again unnoticed.
    private static Tool psql() {
        return Tool.start(List.of("nsenter", "--net=" + Lab.namespaceFile("client"),
                Database.installed().resolve("psql").toString(), "-XAtq", "-v", "ON_ERROR_STOP=1",
                "host=" + ADDRESS + " dbname=postgres user=postgres"));
    }

    private static String ask(Tool psql, String statements) {
        psql.say(statements + ";");
        return psql.line();
    }
}
