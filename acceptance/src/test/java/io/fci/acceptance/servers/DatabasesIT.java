package io.fci.acceptance.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.fci.acceptance.DebianMachines;
import io.fci.acceptance.Measured;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Debian's PostgreSQL (as a unit on ext4, and through `su` on btrfs named by a link), MariaDB (OCF, on xfs) and a
/// podman container (on ext4) share one owner, which is drained, rebooted, partitioned and powered off while clients
/// write. No server, mount or address may exist twice, and no acknowledged row may be missing.
///
/// `-Dfci.full=true` repeats the events four times. `-Dfci.package=FILE` tests another release.
@Tag("agents")
@TestInstance(Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DatabasesIT {
    private static final int ROUNDS = Boolean.getBoolean("fci.full") ? 4 : 1;
    private static final int NEW_ROWS = 5;
    /// A group without a disk. It waits for no fencing and no unmount kills it, so the lease alone keeps it single.
    private static final String STATELESS = "stateless";
    private static final List<Footprint> WORKERS = List.of(Footprint.process("/bin/sleep 86401"),
            Footprint.process("sleep 86402"));
    private static final List<Footprint> FOOTPRINTS = Stream
            .concat(WORKERS.stream(), Database.ALL.stream().flatMap(each -> each.footprints().stream())).toList();

    @RegisterExtension
    static final Outcomes OUTCOMES = new Outcomes();

    private final List<Executable> cleanup = new ArrayList<>();
    /// A database that stops serving fails that test and is left out of later ones. The observer still watches it.
    private final List<Database> serving = new ArrayList<>(Database.ALL);
    private DebianMachines machines;
    private Operator operator;
    private PowerSwitch power;
    private Observer observer;

    enum Event {
        MOVE, REBOOT, PARTITION_UNTIL_HEALED, PARTITION_UNTIL_FENCED, POWER_LOSS
    }

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void up() {
        machines = DebianMachines.up();
        cleanup.addFirst(machines::close);
        machines.share("acceptance/src/test/resources/lab/databases");
        Database.ALL.forEach(database -> machines.addDisk(database.group(), "512M"));
        machines.onAll("/packages/databases/prepare machine");
        machines.on("n1", "/packages/databases/prepare disks").orFail();
        machines.install();
        machines.cluster();
        operator = new Operator(machines);
        cleanup.addFirst(() -> OUTCOMES.ifAnyFailed(operator::printDiagnostics));
        power = new PowerSwitch(machines, operator);
        cleanup.addFirst(power::close);
        observer = new Observer(machines, FOOTPRINTS);
        cleanup.addFirst(observer::close);
        groups().forEach(group -> operator.fci("create --no-wait -f /packages/databases/" + group + ".yaml").orFail());
        Database.ALL.forEach(database -> database.startWriter(machines));
    }

    @AfterAll
    void down() {
        assertAll(cleanup);
    }

    @Test
    @Order(1)
    void everyServiceStartsOnce() {
        assertAll(() -> assertServedWithout(""), this::assertNoOverlap,
                () -> assertThat(operator.failures()).as("resource failures").isEmpty());
    }

    static Stream<Event> events() {
        return IntStream.range(0, ROUNDS).boxed().flatMap(_ -> Stream.of(Event.values()));
    }

    @ParameterizedTest
    @MethodSource("events")
    @Order(2)
    void nothingRunsTwiceAndNoRowIsLost(Event event) {
        assertThat(serving).as("databases that still serve").isNotEmpty();
        var owner = operator.awaitOnline(groups()).group(serving.getFirst().group()).orElseThrow().owner();
        operator.gather(groups(), owner);
        assertAll(() -> play(event, owner), () -> restore(owner), this::assertNoOverlap);
        Measured.value("acknowledged rows after " + event + " of " + owner,
                serving.stream().map(each -> each.group() + " " + each.acknowledged().size()).toList().toString());
    }

    @Test
    @Order(3)
    void offlineGroupsLeaveNothingBehind() {
        Database.ALL.forEach(database -> operator.fci("offline " + database.group()).orFail());
        operator.fci("offline " + STATELESS).orFail();
        assertThat(DebianMachines.NODES).allSatisfy(node -> assertThat(observer.presentOn(node, FOOTPRINTS)).isEmpty());
        assertNoOverlap();
        machines.on("n1", "e2fsck -fn /dev/pg-unit && e2fsck -fn /dev/container && xfs_repair -n /dev/mariadb"
                + " && btrfs check /dev/pg-su").orFail();
    }

    private void play(Event event, String owner) throws IOException {
        switch (event) {
            case MOVE -> assertGraceful(owner, () -> operator.gather(groups(), DebianMachines.other(owner)));
            case REBOOT -> assertGraceful(owner, () -> machines.reboot(owner));
            case PARTITION_UNTIL_HEALED -> {
                machines.partition(owner);
                var deadline = new Deadline();
                assertAll(() -> deadline.await(owner + " stops everything by itself",
                        () -> observer.presentOn(owner, FOOTPRINTS), List::isEmpty),
                        () -> awaitWorkersWithout(owner, deadline), () -> machines.heal(owner),
                        () -> assertServedWithout(""));
            }
            case PARTITION_UNTIL_FENCED -> {
                power.allowFencing(owner);
                machines.partition(owner);
                assertServedWithout(owner);
                assertThat(machines.root(owner)).as("the fenced machine").isEmpty();
            }
            case POWER_LOSS -> {
                long recoveries = crashRecoveries();
                power.cut(owner);
                assertServedWithout(owner);
                power.powerOn(owner);
                assertThat(crashRecoveries()).as("crash recoveries").isGreaterThan(recoveries);
            }
        }
    }

    private void assertGraceful(String owner, Runnable event) {
        var failures = operator.failures();
        long recoveries = crashRecoveries();
        event.run();
        assertAll(() -> assertServedWithout(owner), machines::awaitNodes,
                () -> assertThat(operator.failuresSince(failures)).as("resource failures").isEmpty(),
                () -> assertThat(crashRecoveries()).as("crash recoveries").isEqualTo(recoveries));
    }

    /// How often a database has logged that it was not shut down cleanly.
    private long crashRecoveries() {
        return DebianMachines.NODES.stream()
                .flatMap(node -> machines.on(node, "find /var/log/postgresql /var/log/mysql -type f -exec cat {} +")
                        .orFail().out().lines())
                .filter(line -> line.contains("automatic recovery in progress")
                        || line.contains("InnoDB: Starting crash recovery"))
                .count();
    }

    private void restore(String node) throws IOException {
        machines.heal(node);
        power.powerOn(node);
        machines.awaitNodes();
    }

    /// @param excluded the node that must not be the one that serves; empty if any may
    private void assertServedWithout(String excluded) {
        var deadline = new Deadline();
        var checks = new ArrayList<Executable>();
        serving.forEach(database -> checks.add(() -> assertServed(database, excluded, deadline)));
        checks.add(() -> awaitWorkersWithout(excluded, deadline));
        assertAll(checks);
    }

    private void assertServed(Database database, String excluded, Deadline deadline) {
        serving.remove(database);
        database.footprints().forEach(footprint -> awaitWithout(excluded, footprint, deadline));
        int before = database.acknowledged().size();
        new Deadline().await(database.group() + " acknowledges new rows", () -> database.acknowledged().size(),
                rows -> rows >= before + NEW_ROWS);
        serving.add(database);
        var missing = new LinkedHashSet<>(database.acknowledged());
        var owner = awaitWithout(excluded, Footprint.address(database.address()), deadline);
        machines.on(owner, database.query()).orFail().out().lines().forEach(missing::remove);
        assertThat(missing).as("acknowledged rows that %s has lost", database.group()).isEmpty();
    }

    private void awaitWorkersWithout(String excluded, Deadline deadline) {
        WORKERS.forEach(worker -> awaitWithout(excluded, worker, deadline));
    }

    private String awaitWithout(String excluded, Footprint footprint, Deadline deadline) {
        return deadline.await(footprint.name() + " is on the next owner",
                () -> observer.nodesWith(footprint).stream().filter(node -> !node.equals(excluded)).toList(),
                nodes -> !nodes.isEmpty()).getFirst();
    }

    private void assertNoOverlap() {
        assertThat(observer.takeOverlaps(FOOTPRINTS)).as("seen on several machines at once").isEmpty();
    }

    private List<String> groups() {
        return Stream.concat(serving.stream().map(Database::group), Stream.of(STATELESS)).toList();
    }
}
