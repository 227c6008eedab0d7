package io.fci.consensus.ratis.storage;

import io.fci.config.ClusterEra;
import io.fci.config.DurableFiles;
import io.fci.config.NodeConfig;
import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.settings.RatisSettings;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.workaround.OfflineLog;
import io.fci.consensus.ratis.workaround.SnapshotDirectory;
import io.fci.core.state.State;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.util.FileUtils;

/// Switches a data directory to the era of its configuration. The caller holds the [DataLock].
///
/// The new log is prepared in a staging directory. Replacing the marker commits the switch: after a crash before that,
/// the old log is still in use, and after a crash later, [#finish] completes the switch.
public final class EraDirectory {
    private static final String STAGING = "recovery-";
    private static final long FIRST_TERM = 1;
    private static final long FIRST_INDEX = 1;

    private final NodeConfig config;
    private final Path data;
    private final Path staging;
    private final Path stagedRaft;
    private final Path stagedLog;
    private final Path stagedOld;

    public EraDirectory(NodeConfig config) {
        this.config = config;
        this.data = config.data();
        this.staging = data.resolve(STAGING + config.peerId());
        this.stagedRaft = RatisSettings.raftDirectory(staging);
        this.stagedLog = stagedRaft.resolve(config.peerId().toString());
        this.stagedOld = staging.resolve("old");
    }

    /// Where the previous marker and log are kept.
    public Path kept() {
        return data.resolve("before-" + ClusterEra.revisionOf(config.era()));
    }

    /// Begins the era with this state, and invites enough other members for a quorum.
    public void found(State first) throws IOException, CannotStart {
        var snapshot = prepareLog();
        SnapshotFile.write(snapshot, new Snapshot(FIRST_TERM, FIRST_INDEX, first));
        OfflineLog.addChecksum(snapshot);
        new EraInvitations(stagedLog).create(config.nodes().size(), snapshot);
        if (config.managed()) {
            new FounderMarker(staging).create();
        }
        commit(true);
    }

    /// Joins as a voter.
    ///
    /// @param first the bytes of the era's first snapshot
    public void joinAsVoter(DurableFiles.Content first) throws IOException, CannotStart {
        var snapshot = prepareLog();
        DurableFiles.write(snapshot, first);
        var state = SnapshotFile.read(snapshot, FIRST_TERM, FIRST_INDEX, State.EMPTY).state();
        if (state.revision() != ClusterEra.revisionOf(config.era())
                || !state.clusterId().equals(Optional.of(config.clusterId().toString()))) {
            throw new IOException("the received snapshot is not the first one of this era");
        }
        OfflineLog.addChecksum(snapshot);
        commit(true);
    }

    /// Joins without a log, and so without a vote until the node has caught up.
    public void joinEmpty() throws IOException, CannotStart {
        prepare();
        commit(false);
    }

    /// Identifies this node's attempts to join until one has succeeded. See [EraInvitations].
    public UUID claim() throws IOException {
        if (!Files.exists(claimFile())) {
            DurableFiles.write(claimFile(), UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII));
        }
        return UUID.nameUUIDFromBytes(Files.readAllBytes(claimFile()));
    }

    private Path claimFile() {
        return data.resolve("join-claim");
    }

    /// Call before the log is opened.
    public void admit() throws CannotStart {
        try {
            if (ClusterEra.isSuperseded(config)) {
                throw new CannotStart(ClusterEra.supersededText(config));
            }
            finish();
        } catch (IOException e) {
            throw new CannotStart("cannot complete the recovery in " + data + ": " + Causes.sentence(e), e);
        }
    }

    /// Completes a committed switch. Does nothing if there is none.
    public void finish() throws IOException {
        if (!Files.exists(staging) || !ClusterEra.stored(data).equals(config.era())) {
            return;
        }
        if (Files.exists(stagedRaft)) {
            moveIfPresent(RatisSettings.raftDirectory(data), RatisSettings.raftDirectory(stagedOld));
            moveIfPresent(new Birthmark(data).file(), new Birthmark(stagedOld).file());
            Files.deleteIfExists(claimFile());
            DurableFiles.syncDirectory(data);
            moveIfPresent(stagedRaft, RatisSettings.raftDirectory(data));
        }
        // A node that lost its marker may join the same era again.
        moveIfPresent(stagedOld,
                Files.exists(kept()) ? Path.of(kept() + "-" + UUID.randomUUID()) : kept());
        Files.delete(staging);
        DurableFiles.syncDirectory(data);
    }

    private void prepare() throws IOException {
        try (var abandoned = Files.newDirectoryStream(data, STAGING + "*")) {
            for (var each : abandoned) {
                // An old log in there belongs to a committed switch whose marker was lost.
                if (!Files.exists(RatisSettings.raftDirectory(each.resolve(stagedOld.getFileName())))) {
                    FileUtils.deleteFully(each);
                }
            }
        }
        Files.createDirectories(stagedRaft);
        Files.createDirectory(stagedOld);
        if (Files.exists(ClusterEra.marker(data))) {
            Files.copy(ClusterEra.marker(data), ClusterEra.marker(stagedOld));
        }
    }

    private Path prepareLog() throws IOException {
        prepare();
        return OfflineLog.format(stagedLog, FIRST_TERM, FIRST_INDEX);
    }

    private void commit(boolean voter) throws IOException, CannotStart {
        SnapshotDirectory.writeThrough(staging);
        DurableFiles.syncDirectory(data);
        new DataMarker(config).write(voter);
        finish();
    }

    private static void moveIfPresent(Path from, Path to) throws IOException {
        if (Files.exists(from)) {
            DurableFiles.move(from, to);
        }
    }
}
