package io.fci.sim;

import io.fci.core.status.CopyStates;
import java.util.List;
import java.util.stream.Collectors;

/// Restores disks of a synchronous group from snapshots. [CommitOracle] objects if such a copy is promoted.
final class SnapshotIncidents {
    /// Long enough for the log to record a commit that the snapshot lacks.
    private static final long AGE = 8 * Timeline.SECOND;
    /// Longer than a choice waits for offers.
    private static final long ALONE = 8 * Timeline.SECOND;

    private final ReplicationScenario scenario;
    private final Database database;
    private final World world;
    private final DatabaseOperator operator;
    private final CopyNemesis nemesis;

    SnapshotIncidents(ReplicationScenario scenario, Database database, DatabaseOperator operator, CopyNemesis nemesis) {
        this.scenario = scenario;
        this.database = database;
        this.world = database.world;
        this.operator = operator;
        this.nemesis = nemesis;
    }

    void play() {
        scenario.settle();
        if (database.dice.oneIn(2)) {
            restoredHostsBootFirst();
        } else {
            moveToRestoredStandby();
        }
        scenario.settle();
    }

    /// The only intact copy may be the primary or a standby.
    private void restoredHostsBootFirst() {
        var intact = database.dice.pick(database.disks());
        restore(database.disks().stream().filter(disk -> disk != intact).toList(), List.of(intact));
        scenario.pass(ALONE);
        intact.host.boot();
    }

    /// It stays in the set if `min_copies` needs it, and a planned move asks for no offers.
    private void moveToRestoredStandby() {
        var primary = nemesis.primary().orElseThrow();
        var standby = database.dice.pick(database.disks().stream().filter(disk -> disk != primary).toList());
        restore(List.of(standby), List.of());
        standby.lagNanos = ALONE;
        for (long end = world.time.now() + ALONE; world.time.now() < end;) {
            if (CopyStates.isCurrentStandby(world.log.newest(), database.group(), standby.host.name)) {
                operator.move(standby.host.name);
            }
            scenario.pass(Timeline.SECOND / 4);
        }
        nemesis.healLinks();
    }

    /// @param others lose power at the same time, and stay off
    private void restore(List<CopyDisk> disks, List<CopyDisk> others) {
        var images = disks.stream().collect(Collectors.toMap(disk -> disk, CopyDisk::image));
        scenario.pass(AGE);
        others.forEach(disk -> disk.host.crash());
        for (var disk : disks) {
            disk.host.crash();
            world.note(disk + " is restored to " + images.get(disk).end());
            world.oracle.suspension.count("restored disks");
            disk.revert(images.get(disk));
        }
        disks.forEach(disk -> disk.host.boot());
    }
}
