package io.fci.sim;

import io.fci.core.state.FinalPosition.Persistence;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The replicated group of a run: what the seed decides about it, its disks, and its clients.
final class Database {
    static final GroupName GROUP = new GroupName("db");
    static final String ADDRESS = "10.77.0.40";

    final World world;
    final Dice dice;
    final CopyLayout layout;
    final int minCopies;
    /// Decides after how many commits a standby is too far behind to join.
    final long commitBytes;
    final boolean asynchronous;
    final Persistence persistence;
    final CopyOracle oracle;
    private final List<CopyDisk> disks = new ArrayList<>();
    private int ids;

    Database(World world, Dice dice, boolean asynchronous) {
        this.world = world;
        this.dice = dice;
        this.layout = CopyLayout.of(dice);
        this.asynchronous = asynchronous;
        this.persistence = asynchronous ? dice.pick(List.of(Persistence.values())) : Persistence.ALWAYS;
        this.oracle = asynchronous ? new AsyncOracle(this) : new CommitOracle(this);
        this.minCopies = asynchronous
                ? 1
                : dice.pick(layout.copies() == 3 ? List.of(1, 1, 2, 2, 2, 3) : List.of(1, 1, 2));
        this.commitBytes = dice.oneIn(4) ? 100_000 : 100;
    }

    boolean isRedis() {
        return persistence != Persistence.ALWAYS;
    }

    /// Gives the hosts their disks, and starts the clients.
    void install() {
        world.hosts().stream().limit(layout.copies())
                .forEach(host -> disks.add(new CopyDisk(host, oracle, persistence)));
        world.log.observe(oracle::committed);
        runClients();
    }

    /// Clients write to every primary, also to a deposed or a new one without the address. Only reads through the
    /// address are promised to last.
    private void runClients() {
        for (var server : servers()) {
            if (server.isPrimary() && server.acts()) {
                if (server.disk.host.kernel.answers(ADDRESS)) {
                    oracle.read(server.disk, server.visible());
                }
                server.write();
            }
        }
        world.time.after(dice.delay(100 * Timeline.MILLI, Timeline.SECOND), this::runClients);
    }

    List<CopyDisk> disks() {
        return disks;
    }

    CopyDisk disk(NodeName node) {
        return disks.stream().filter(disk -> disk.host.name.equals(node)).findFirst()
                .orElseThrow(() -> new Violation(node + " should have no copy"));
    }

    CopyDisk diskAt(String address) {
        return disks.stream().filter(disk -> disk.address.equals(address)).findFirst()
                .orElseThrow(() -> new Violation("there is no copy at " + address));
    }

    List<ServerTwin> servers() {
        return disks.stream().flatMap(disk -> disk.program().stream()).map(program -> program.server).toList();
    }

    /// As the newest state has it.
    Group group() {
        return world.log.newest().group(GROUP).orElseThrow();
    }

    String newId(String kind) {
        return kind + ++ids;
    }

    static boolean isCopy(ResourceKind kind) {
        return kind instanceof ResourceKind.Program program
                && program.process().command().indexOf(Replicated.PROGRAM) == 0;
    }

    void started(Host host, Kernel.Process process) {
        if (isCopy(process.program)) {
            var disk = disk(host.name);
            disk.open(new CopyProgramTwin(this, disk, process));
        }
    }

    /// The copy that a process runs, or ran last on its disk.
    Optional<CopyProgramTwin> programOf(Kernel.Process process) {
        return disks.stream().flatMap(disk -> disk.lastProgram().stream())
                .filter(program -> program.process == process).findFirst();
    }
}
