package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.state.CopyReport;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Injects the faults that concern copies, at random times and just after changes of the set or the owner.
final class CopyNemesis {
    private final Database database;
    private final World world;
    private final Dice dice;
    private final DatabaseOperator operator;
    private final List<Command.OfCopies> accepted = new ArrayList<>();
    private boolean active = true;
    private long repeatedAt;

    CopyNemesis(Database database, DatabaseOperator operator) {
        this.database = database;
        this.world = database.world;
        this.dice = database.dice;
        this.operator = operator;
    }

    /// Faults to strike one at a time in a healthy group, so that no later fault repairs what one has left stuck.
    List<Runnable> singleFaults() {
        return List.of(() -> rebuildUnreported(standby()), () -> primary().ifPresent(this::restartServer),
                () -> wipe(dice.pick(database.disks())), this::failOverWithUnequalCopies);
    }

    /// Faults follow each other until [#heal].
    void start() {
        world.log.entries().forEach(this::remember);
        world.log.observe(this::committed);
        next();
    }

    void heal() {
        active = false;
        healLinks();
    }

    void healLinks() {
        for (var disk : database.disks()) {
            disk.lagNanos = 0;
            disk.isolated = false;
        }
    }

    private void within(long millis, Runnable what) {
        world.time.after(dice.between(millis / 10, millis) * Timeline.MILLI, () -> {
            if (active) {
                what.run();
            }
        });
    }

    private void next() {
        within(4_000, () -> {
            strike(dice.pick(database.disks()));
            next();
        });
    }

    private void strike(CopyDisk disk) {
        switch (dice.roll(16)) {
            case 0, 1 -> slowDown(disk);
            case 2, 3 -> isolate(disk);
            case 4 -> kill(disk);
            case 5 -> wipe(disk);
            case 6 -> hang(disk);
            case 7 -> restartDaemonBehind(disk.host);
            case 8 -> rebuildUnreported(standby());
            case 9 -> {
                if (database.asynchronous) {
                    operator.shutDown(disk.host);
                } else {
                    dropAllStandbys();
                }
            }
            case 10 -> primary().ifPresent(this::interrupt);
            case 11 -> disk.program().ifPresent(program -> program.driver.breakStream());
            default -> operator.act();
        }
    }

    Optional<CopyDisk> primary() {
        return database.group().owner().map(owner -> database.disk(owner.node()));
    }

    private CopyDisk standby() {
        return dice.pick(database.disks().stream().filter(disk -> !primary().equals(Optional.of(disk))).toList());
    }

    /// The next primary has commits that have not returned, and that a standby lacks.
    private void failOverWithUnequalCopies() {
        var behind = standby();
        world.note(behind + " is slow during a failover");
        behind.lagNanos = 3 * Timeline.SECOND / 2;
        within(800, () -> primary().ifPresent(this::kill));
        world.time.after(3 * Timeline.SECOND, () -> behind.lagNanos = 0);
    }

    void slowDown(CopyDisk disk) {
        world.note(disk + " is slow");
        disk.lagNanos = dice.between(100 * Timeline.MILLI, 3 * Timeline.SECOND);
        within(8_000, () -> disk.lagNanos = 0);
    }

    void isolate(CopyDisk disk) {
        world.note(disk + " reaches no other copy");
        disk.isolated = true;
        within(dice.delay(6_000, 25_000), () -> disk.isolated = false);
    }

    /// If it outlasts the faults, the daemon has to kill it.
    private void hang(CopyDisk disk) {
        disk.program().ifPresent(program -> {
            world.note(disk + " hangs");
            program.hangs = true;
            within(dice.delay(5_000, 60_000), () -> program.hangs = false);
        });
    }

    void kill(CopyDisk disk) {
        disk.program().filter(CopyProgramTwin::acts).ifPresent(program -> {
            world.note(disk + " exits");
            disk.host.kernel.end(program.process);
        });
    }

    private void crash(Host host) {
        host.crash();
        within(3_000, host::boot);
    }

    private void interrupt(CopyDisk disk) {
        switch (dice.roll(5)) {
            case 0 -> crash(disk.host);
            case 1 -> kill(disk);
            case 2 -> restartDaemonBehind(disk.host);
            default -> restartServer(disk);
        }
    }

    private void restartServer(CopyDisk disk) {
        disk.program().filter(CopyProgramTwin::acts).ifPresent(program -> {
            world.note("the server of " + disk + " restarts");
            program.driver.restartServer();
        });
    }

    private void wipe(CopyDisk disk) {
        if (!isExpendable(disk)) {
            return;
        }
        kill(disk);
        if (disk.program().isPresent() || dice.oneIn(3)) {
            crash(disk.host);
        }
        world.note(disk + " is wiped");
        world.oracle.suspension.count("wiped disks");
        disk.replace(world.keeps(Rule.R5_THE_ID_IS_STORED_WITH_THE_DATA) ? "" : disk.dataId(), Commit.NONE);
    }

    /// The promise does not cover the loss of the last complete copy. Another one must therefore remain, even if a
    /// drop is on its way to the log, or a standby is about to be rebuilt from a deposed primary.
    private boolean isExpendable(CopyDisk disk) {
        var replication = database.group().replication();
        var others = replication.inSync().stream().map(database::disk).filter(other -> other != disk).toList();
        return !others.isEmpty()
                && others.stream().allMatch(other -> other.isInSync(replication) && !other.isReverted())
                && (database.minCopies > 1 || !primary().equals(Optional.of(disk)))
                && database.servers().stream().filter(ServerTwin::isPrimary)
                        .allMatch(server -> primary().equals(Optional.of(server.disk)));
    }

    /// The next daemon begins with an older state than its copy has seen.
    private void restartDaemonBehind(Host host) {
        host.killDaemon();
        new CommonFault(world).stopLog(host, true, dice.between(0, 3 * Timeline.SECOND));
    }

    /// The group moves to a standby whose data has been replaced since its last report.
    private void rebuildUnreported(CopyDisk disk) {
        disk.program().ifPresent(program -> program.driver.breakStream());
        disk.host.killDaemon(Timeline.SECOND);
        // A request may go to the missing daemon, or find no leader.
        for (int i = 0; i < 4; i++) {
            within(800, () -> operator.move(disk.host.name));
        }
    }

    /// Safety must not depend on which set a promoted owner asks for.
    private void dropAllStandbys() {
        var replication = database.group().replication();
        primary().map(disk -> disk.host.name).filter(_ -> replication.isPromoted())
                .ifPresent(owner -> propose(new Command.SetCopies(Database.GROUP, owner, replication.version(),
                        replication.term().fork().orElseThrow(),
                        new TreeMap<>(Map.of(owner, replication.copy(owner).dataId())), false)));
    }

    private void remember(SharedLog.Committed entry) {
        var command = entry.proposal().command();
        if (entry.outcome() instanceof Outcome.Accepted
                && (command instanceof Command.SetCopies || command instanceof Command.ConfirmCopy
                        || command instanceof Command.SetMember)) {
            accepted.add((Command.OfCopies) command);
        }
    }

    private void committed(State before, SharedLog.Committed entry) {
        var was = before.group(Database.GROUP).orElseThrow().replication();
        var is = database.group().replication();
        if (is.version() != was.version()) {
            repeatOldChanges();
            if (dice.oneIn(6)) {
                within(dice.oneIn(2) ? 10 : 400, () -> primary().ifPresent(this::interrupt));
            }
        } else if (entry.proposal().command() instanceof Command.ReportCopy report && dice.oneIn(4)
                && report.report().phase() == CopyReport.Phase.STANDBY && !is.copy(report.node()).dataId()
                        .equals(report.report().dataId())) {
            // A copy that is about to join stays behind, or is asked to take over.
            within(0,
                    dice.oneIn(2) ? () -> slowDown(database.disk(report.node())) : () -> operator.move(report.node()));
        }
        remember(entry);
    }

    /// Late duplicates, which a new owner or a joining copy could make look valid. The rate is limited, because they
    /// would multiply without end if a broken log accepted them.
    private void repeatOldChanges() {
        if (world.time.now() - repeatedAt >= 200 * Timeline.MILLI) {
            repeatedAt = world.time.now();
            accepted.reversed().stream().limit(12).filter(_ -> dice.oneIn(3))
                    .forEach(old -> within(10, () -> propose(old)));
        }
    }

    private void propose(Command command) {
        world.log.leader().ifPresent(leader -> Nemesis.propose(world.host(leader), command));
    }
}
