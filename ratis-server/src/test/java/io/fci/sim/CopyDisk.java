package io.fci.sim;

import io.fci.core.state.FinalPosition.Persistence;
import io.fci.core.state.Node;
import io.fci.core.state.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The data of one host's copy. Its persistence decides how much outlives a program or a crash of the host.
final class CopyDisk {
    final Host host;
    final String address;
    /// A fault: how much longer it takes to store what a primary sends.
    long lagNanos;
    /// A fault: the copies reach neither this one nor it them, although the cluster's own traffic passes.
    boolean isolated;
    private final CopyOracle oracle;
    private final Persistence persistence;
    /// The ends of the histories that it has lost.
    private final List<Commit> erased = new ArrayList<>();
    private Optional<CopyProgramTwin> program = Optional.empty();
    private String dataId = "";
    private Commit end = Commit.NONE;
    private Commit snapshot = Commit.NONE;
    private Commit newest = Commit.NONE;
    /// What it had before it was reverted, until it has caught up with that or is rebuilt.
    private Optional<Commit> revertedFrom = Optional.empty();

    record Image(String dataId, Commit end) {}

    CopyDisk(Host host, CopyOracle oracle, Persistence persistence) {
        this.host = host;
        this.address = Node.Addresses.host(host.identity.addresses().raft());
        this.oracle = oracle;
        this.persistence = persistence;
    }

    /// Empty without usable data.
    String dataId() {
        return dataId;
    }

    Commit end() {
        return end;
    }

    /// The newest commit that it has ever had.
    Commit newest() {
        return newest;
    }

    Commit afterRestart() {
        return switch (persistence) {
            case ALWAYS -> end;
            case AT_STOP -> snapshot;
            case NONE -> Commit.NONE;
        };
    }

    void append(Commit next) {
        end = next;
        revertedFrom = revertedFrom.filter(former -> next.offset() < former.offset());
        newest = next.isAfter(newest) ? next : newest;
    }

    void save() {
        snapshot = end;
    }

    void flushMemory() {
        end = Commit.NONE;
    }

    void replace(String nextId, Commit next) {
        erased.add(end);
        dataId = nextId;
        revertedFrom = Optional.empty();
        append(next);
        save();
        oracle.checkInSyncCopies();
    }

    Image image() {
        return new Image(dataId, end);
    }

    /// A fault: the disk is restored from a snapshot, so it has its earlier data under its earlier ID.
    void revert(Image image) {
        erased.add(end);
        revertedFrom = Optional.of(revertedFrom.orElse(end)).filter(_ -> image.dataId().equals(dataId));
        dataId = image.dataId();
        end = image.end();
    }

    /// Whether the log may list it as in sync, although it lacks commits.
    boolean isReverted() {
        return revertedFrom.isPresent();
    }

    /// Whether it has the commit, or had it. An acknowledgement may arrive after the loss of its disk.
    boolean hasStored(Commit commit) {
        return end.contains(commit) || erased.stream().anyMatch(each -> each.contains(commit));
    }

    /// Whether the log lists this very data as in sync.
    boolean isInSync(Replication replication) {
        var copy = replication.copy(host.name);
        return copy.isInSync() && copy.dataId().equals(dataId);
    }

    Optional<CopyProgramTwin> program() {
        return program.filter(each -> !each.process.gone());
    }

    Optional<CopyProgramTwin> lastProgram() {
        return program;
    }

    void open(CopyProgramTwin next) {
        if (program().isPresent()) {
            throw new Violation("two programs use " + this);
        }
        program = Optional.of(next);
        end = afterRestart();
    }

    @Override
    public String toString() {
        return "the copy on " + host;
    }
}
