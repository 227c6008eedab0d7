package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The checks that hold for synchronous and asynchronous groups alike. Each subclass adds the promise of its kind.
abstract sealed class CopyOracle permits CommitOracle, AsyncOracle {
    private static final long MAX_COMMIT_GAP = 3 * Timeline.SECOND;

    final Database database;
    /// By epoch.
    final Map<Long, CopyDisk> promotions = new HashMap<>();
    /// The newest epoch or version of the set that each copy has been given. Both are revisions.
    private final Map<CopyDisk, Long> newestOrders = new HashMap<>();
    private long acknowledgedAt;

    CopyOracle(Database database) {
        this.database = database;
    }

    abstract void committed(State before, SharedLog.Committed entry);

    /// Whether the copy could take over.
    abstract boolean hasCaughtUp(CopyDisk disk);

    void read(CopyDisk primary, Commit commit) {}

    void checkInSyncCopies() {}

    void proposed(State known, Command.SetCopies change) {}

    /// The copy obeys its stop signal.
    void stops(CopyDisk disk) {}

    void killed(CopyDisk disk) {}

    void count(String kind) {
        database.world.oracle.suspension.count(kind);
    }

    void acknowledged(CopyDisk primary, Commit commit) {
        acknowledgedAt = database.world.time.now();
        count("commits");
    }

    void promoted(CopyDisk disk, String run, CopyGoal.Lead lead) {
        database.world.note(disk + " is promoted in epoch " + lead.epoch() + " at " + disk.end());
        count("promoted copies");
        if (promotions.put(lead.epoch(), disk) != null) {
            throw new Violation(disk + " is the second primary of epoch " + lead.epoch());
        }
    }

    void rebuilds(CopyDisk disk, CopyDisk source) {
        database.world.note(disk + " is rebuilt from " + source);
        count("rebuilt copies");
    }

    /// A driver need not check its goals, and may erase its data for any host that it is told to follow.
    void ordered(CopyDisk disk, CopyGoal goal) {
        if (goal.task() instanceof CopyGoal.Lead lead) {
            requireNewest(disk, lead.set().version());
        } else if (goal.task() instanceof CopyGoal.Follow follow) {
            requireNewest(disk, follow.epoch());
            var source = database.diskAt(follow.host());
            if (promotions.get(follow.epoch()) != source) {
                throw new Violation(disk + " is to follow " + source + ", which was not promoted in that epoch");
            }
        }
    }

    private void requireNewest(CopyDisk disk, long revision) {
        long newest = newestOrders.merge(disk, revision, Math::max);
        if (revision < newest) {
            throw new Violation(disk + " gets the set or primary of revision " + revision + " after " + newest);
        }
    }

    /// Empty if commits return through the group's address, and every healthy copy is in sync.
    ///
    /// @param apart a node whose copy may be away
    Optional<String> unrest(Optional<NodeName> apart) {
        boolean serves = database.world.time.now() - acknowledgedAt < MAX_COMMIT_GAP && database.servers().stream()
                .anyMatch(server -> server.isPrimary() && server.disk.host.kernel.answers(Database.ADDRESS));
        return serves
                ? database.disks().stream()
                        .filter(disk -> !hasCaughtUp(disk) && !apart.equals(Optional.of(disk.host.name)))
                        .findFirst().map(disk -> disk + " is not in sync")
                : Optional.of("no commit returns");
    }
}
