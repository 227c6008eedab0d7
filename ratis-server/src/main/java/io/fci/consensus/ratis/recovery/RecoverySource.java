package io.fci.consensus.ratis.recovery;

import io.fci.config.NodeConfig;
import io.fci.consensus.codec.BackupFormat;
import io.fci.consensus.codec.CodecException;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.NewerRelease;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.storage.DataMarker;
import io.fci.consensus.ratis.storage.SnapshotFile;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.workaround.OfflineLog;
import io.fci.core.Cluster;
import io.fci.core.state.Event;
import io.fci.core.state.State;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.protocol.TermIndex;

/// The state from which a recovery begins.
///
/// @param lastEntry of this node's log; empty for a backup
/// @param wallMillis the time of the backup, or of the last event in the log
/// @param damaged the log has lost entries at its end
public record RecoverySource(State state, Optional<TermIndex> lastEntry, long wallMillis, boolean damaged) {
    boolean isBackup() {
        return lastEntry.isEmpty();
    }

    /// @param name of the file, for errors
    public static RecoverySource ofBackup(NodeConfig config, String name, InputStream in) throws RecoveryRefused {
        final BackupFormat.Content backup;
        try {
            backup = BackupFormat.read(in);
        } catch (IOException e) {
            throw RecoveryRefused.invalid(name + " " + e.getMessage());
        }
        var info = backup.info();
        if (!info.getClusterId().equals(config.clusterId().toString())) {
            throw RecoveryRefused.invalid(name + " is a backup of cluster " + info.getClusterName() + " with ID "
                    + info.getClusterId() + ", but cluster.id in the configuration file is " + config.clusterId());
        }
        return new RecoverySource(backup.state(), Optional.empty(), info.getCreateTime().getSeconds() * 1000, false);
    }

    /// Includes the entries that are not known to be committed, because the cluster may have acknowledged them.
    public static RecoverySource ofLog(NodeConfig config) throws RecoveryRefused {
        var remedy = "; recover on a node that has its data, or give --from BACKUP";
        var marker = new DataMarker(config);
        try {
            if (!marker.exists()) {
                throw RecoveryRefused.notNow("node " + config.node() + " has no data in " + config.data() + remedy);
            }
            var log = new OfflineLog(marker.log());
            var state = replay(log);
            if (!state.clusterId().equals(Optional.of(config.clusterId().toString()))) {
                throw RecoveryRefused
                        .notNow("the log of node " + config.node() + " holds no state of this cluster" + remedy);
            }
            return new RecoverySource(state, Optional.of(log.last()),
                    state.events().values().stream().mapToLong(Event::wallMillis).max().orElse(0), log.isDamaged());
        } catch (CannotStart e) {
            throw RecoveryRefused.notNow(e.getMessage());
        } catch (IOException | CodecException e) {
            throw RecoveryRefused.notNow("cannot read the log in " + marker.log() + ": " + Causes.sentence(e) + remedy);
        }
    }

    private static State replay(OfflineLog log) throws IOException {
        var file = log.snapshotFile();
        var state = new AtomicReference<>(file.isEmpty()
                ? State.EMPTY
                : SnapshotFile.read(file.get(), log.snapshot().getTerm(), log.snapshot().getIndex(), State.EMPTY)
                        .state());
        NewerRelease.require(state.get().featureLevel());
        log.replay(entry -> state.set(Cluster.apply(state.get(), EntryCodec.decodeEntry(entry)).state()));
        return state.get();
    }
}
