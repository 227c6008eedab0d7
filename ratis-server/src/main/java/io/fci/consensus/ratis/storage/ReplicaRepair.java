package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.workaround.LogRecovery;
import io.fci.consensus.ratis.workaround.SnapshotDirectory;
import io.fci.consensus.ratis.workaround.VoterFile;
import io.fci.core.state.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeMap;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs a voter's snapshot and its list of voters before Ratis opens them.
public final class ReplicaRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepair.class);

    private final Path log;
    private final VoterFile voters;
    private final boolean hasOtherVoters;

    /// @param log the directory of the log and its snapshots
    /// @param hasOtherVoters otherwise nothing is discarded, because no node could send it again
    public ReplicaRepair(Path log, boolean hasOtherVoters) {
        this.log = log;
        this.voters = new VoterFile(log);
        this.hasOtherVoters = hasOtherVoters;
    }

    /// @param needsVoterFile Ratis gets no first voters from the configuration file
    public void run(boolean needsVoterFile) throws IOException {
        var snapshot = SnapshotDirectory.latestFile(log);
        if (hasOtherVoters && (SnapshotDirectory.hasGap(log)
                || (snapshot.isPresent() && SnapshotFile.damage(snapshot.get()).isPresent()))) {
            discard("its snapshot is damaged or missing");
        } else if (snapshot.isPresent() && (voters.isDamaged() || (needsVoterFile && !voters.exists()))) {
            restoreVoters(snapshot.get());
        }
        // Without a snapshot, the log has every list of voters.
        if (voters.isDamaged()) {
            voters.delete();
        }
    }

    private void restoreVoters(Path file) throws IOException {
        var snapshot = SnapshotFile.read(file, State.EMPTY);
        var state = snapshot.state();
        if (state.membership().voters().raftFollows() && !state.voters().isEmpty()) {
            var addresses = new TreeMap<String, String>();
            state.voters().stream().map(state.nodes()::get)
                    .forEach(node -> addresses.put(node.raftId().orElseThrow(), node.addresses().raft()));
            voters.write(TermIndex.valueOf(snapshot.term(), snapshot.index()), addresses);
            LOG.warn("Restored the list of voters from the snapshot: voters={}", addresses.keySet());
        } else if (hasOtherVoters) {
            discard("its list of voters is damaged, and its snapshot was taken during a voter change");
        } else {
            throw new IOException("raft-meta.conf is damaged, and the snapshot was taken during a voter change");
        }
    }

    private void discard(String reason) throws IOException {
        LOG.error("This node fetches the Raft log from the other voters again: reason={} backup={}", reason,
                LogRecovery.discard(log));
    }
}
