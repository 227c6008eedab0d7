package io.fci.sim;

import io.fci.core.state.Node;
import io.fci.core.state.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The durable data of one host's copy, which outlives its programs and a crash of the host.
final class CopyDisk {
    final Host host;
    final String address;
    /// A fault: how much longer it takes to store what a primary sends.
    long lagNanos;
    /// A fault: the copies reach neither this one nor it them, although the cluster's own traffic passes.
    boolean isolated;
    private final CommitOracle oracle;
    /// The ends of the histories that it has lost.
    private final List<Commit> erased = new ArrayList<>();
    private Optional<CopyProgramTwin> program = Optional.empty();
    private String dataId = "";
    private Commit end = Commit.NONE;

    CopyDisk(Host host, CommitOracle oracle) {
        this.host = host;
        this.address = Node.Addresses.host(host.identity.addresses().raft());
        this.oracle = oracle;
    }

    /// Empty without usable data.
    String dataId() {
        return dataId;
    }

    Commit end() {
        return end;
    }

    void append(Commit next) {
        end = next;
    }

    void replace(String nextId, Commit next) {
        erased.add(end);
        dataId = nextId;
        end = next;
        oracle.checkInSyncCopies();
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
    }

    @Override
    public String toString() {
        return "the copy on " + host;
    }
}
