package io.fci.sim;

import io.fci.core.RecoveredState;
import io.fci.core.command.Command;
import io.fci.core.command.RecoveryDecision;
import io.fci.core.placement.Placement;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.Replication;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Compares what the clients of the replicated group were told with what its disks hold.
///
/// The lease and the offers hide most broken rules until several rare faults coincide. So it also rejects each step
/// after which only they would prevent a loss, such as an in-sync copy that lacks a commit.
final class CommitOracle extends CopyOracle {
    /// By epoch, the group as it was assigned.
    private final Map<Long, Group> assignments = new HashMap<>();
    /// The last commit that a client has had acknowledged, or has read.
    private Commit promised = Commit.NONE;
    /// A new set is the first copy alone, and the minimum applies as far as the set has reached it.
    private int requiredDisks = 1;
    /// What `fci recover` would make of a backup from the time when all copies were first in sync.
    private Optional<Replication> recovered = Optional.empty();

    CommitOracle(Database database) {
        super(database);
    }

    @Override
    void acknowledged(CopyDisk primary, Commit commit) {
        super.acknowledged(primary, commit);
        promise(primary, " acknowledges ", commit);
    }

    @Override
    void read(CopyDisk primary, Commit commit) {
        promise(primary, " shows ", commit);
    }

    private void promise(CopyDisk primary, String verb, Commit commit) {
        if (promised.contains(commit)) {
            return;
        }
        if (!commit.contains(promised)) {
            throw new Violation(primary + verb + commit + ", and has lost " + promised);
        }
        long disks = database.disks().stream().filter(disk -> disk.hasStored(commit)).count();
        if (disks < requiredDisks) {
            throw new Violation(primary + verb + commit + ", which is on " + disks + " of " + requiredDisks + " disks");
        }
        promised = commit;
        checkInSyncCopies();
    }

    @Override
    void checkInSyncCopies() {
        for (var disk : database.disks()) {
            if (!disk.end().contains(promised) && !disk.isReverted()) {
                if (disk.isInSync(database.group().replication())) {
                    throw new Violation(disk + " counts as in sync, and lacks " + promised);
                }
                if (recovered.filter(disk::isInSync).isPresent()) {
                    throw new Violation(disk + " would count as in sync after a recovery, and lacks " + promised);
                }
            }
        }
    }

    @Override
    void promoted(CopyDisk disk, String run, CopyGoal.Lead lead) {
        super.promoted(disk, run, lead);
        var chosen = assignments.get(lead.epoch()).replication();
        // A copy may be promoted after it was deposed. It then completes no commit.
        if (chosen.term().number() == database.group().replication().term().number()
                && !disk.end().contains(promised)) {
            throw new Violation(disk + " is promoted, and lacks " + promised);
        }
        if (!disk.isInSync(chosen) || !chosen.term().run().equals(run)) {
            throw new Violation(disk + " is promoted with other data or another run than the log chose");
        }
    }

    @Override
    void rebuilds(CopyDisk disk, CopyDisk source) {
        super.rebuilds(disk, source);
        if (disk.isInSync(database.group().replication()) && !source.end().contains(promised)) {
            throw new Violation(disk + " gives up " + promised + " for " + source + ", which lacks it");
        }
    }

    /// The log would refuse it, and the owner would repeat it instead of confirming a copy.
    @Override
    void proposed(State known, Command.SetCopies change) {
        int before = known.group(Database.GROUP).orElseThrow().replication().members().size();
        if (change.members().size() < Math.min(before, database.minCopies)
                && database.world.keeps(Rule.R8_THE_SET_KEEPS_ITS_MINIMUM)) {
            throw new Violation(change.node() + " proposes a set below min_copies: " + change.members());
        }
    }

    @Override
    void committed(State before, SharedLog.Committed entry) {
        before.group(Database.GROUP).filter(was -> !was.equals(database.group()))
                .ifPresent(was -> changed(was.replication(), database.group(), entry));
    }

    private void changed(Replication was, Group group, SharedLog.Committed entry) {
        var is = group.replication();
        if (is.version() != was.version() || !is.inSync().equals(was.inSync())) {
            database.world.note("log: the set " + is.version() + " of " + group.owner().map(Ownership.Owned::node)
                    .map(NodeName::value).orElse("no owner") + " is " + is.members() + ", in sync " + is.inSync());
        }
        checkInSyncCopies();
        group.owner().ifPresent(owner -> {
            assignments.putIfAbsent(owner.epoch(), group);
            if (is.isPromoted() && !promotions.containsKey(owner.epoch())) {
                throw new Violation("the log calls " + owner.node() + " promoted, and it is not");
            }
        });
        if (was.isAdopted() && !(entry.proposal().command() instanceof Command.ConfirmCopy)) {
            for (var node : is.inSync()) {
                if (!was.copy(node).isInSync() || !was.copy(node).dataId().equals(is.copy(node).dataId())) {
                    throw new Violation(database.disk(node) + " counts as in sync without a confirmation");
                }
            }
        }
        checkEligibility(entry.after(), group);
        requiredDisks = Math.clamp(is.inSync().size(), requiredDisks, database.minCopies);
        if (recovered.isEmpty() && is.inSync().size() == database.disks().size()) {
            recovered = Optional.of(database.world.keeps(Rule.R2_A_RECOVERY_TRUSTS_NO_COPY) ? recover(entry) : is);
        }
    }

    /// A copy that is behind rarely wins among the offers, so that would hide its being eligible.
    private void checkEligibility(State state, Group group) {
        for (var disk : database.disks()) {
            boolean reported = CopyStates.report(state, group, disk.host.name)
                    .filter(report -> report.phase() == CopyReport.Phase.STANDBY)
                    .filter(report -> report.dataId().equals(disk.dataId())).isPresent();
            if (reported && !disk.isInSync(group.replication())
                    && Placement.eligible(state, group.name(), group.spec(), disk.host.name)) {
                throw new Violation(disk + " could get the group, although its data is not in sync");
            }
        }
    }

    private Replication recover(SharedLog.Committed backup) {
        var members = database.world.foundingMembers();
        var decision = new RecoveryDecision(members.getFirst().name(), true, members, List.of(),
                backup.after().revision() + 1, 0);
        return RecoveredState.apply(backup.after(), decision).group(Database.GROUP).orElseThrow().replication();
    }

    @Override
    boolean hasCaughtUp(CopyDisk disk) {
        return disk.isInSync(database.group().replication());
    }
}
