package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import io.fci.consensus.ratis.support.Causes;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What has to be true of the snapshots on the disk around those moments in which Ratis changes them: it neither writes through what a
/// leader sent, nor looks after a crash whether it was done.
public final class SnapshotDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);

    private SnapshotDirectory() {}

    /// Ratis moves the old snapshots aside before it puts received ones in their place. After a crash between the two there are none, and
    /// the log is as it was, so that the old ones are right. Before anything is opened.
    ///
    /// @param group the directory of log and snapshots
    public static void putBack(Path group) throws IOException {
        var snapshots = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        if (Files.exists(snapshots) || !Files.isDirectory(group)) {
            return;
        }
        var aside = named(group, RaftStorageDirectory.STATE_MACHINE_DIR_NAME + ".tmp");
        if (!aside.isEmpty()) {
            DurableFiles.move(aside.getLast(), snapshots);
            LOG.info("Restored the snapshot directory after a crash during snapshot installation: directory={}",
                    snapshots);
        }
    }

    /// Ratis' own method leaves an empty MD5 file on a full disk. While any MD5 file is unreadable, Ratis loads no
    /// snapshot and never purges the log.
    public static void writeChecksum(Path snapshot, MD5Hash checksum) throws IOException {
        DurableFiles.write(MD5FileUtil.getDigestFileForFile(snapshot.toFile()).toPath(),
                (checksum + " *" + snapshot.getFileName() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Replaces unreadable MD5 files. This hides no damage: a snapshot's own SHA-256 is verified when it is loaded.
    ///
    /// @param group the directory of log and snapshots
    public static void repairChecksums(Path group) throws IOException {
        var snapshots = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        if (!Files.exists(snapshots)) {
            return;
        }
        for (var file : named(snapshots, "")) {
            try {
                MD5FileUtil.readStoredMd5ForFile(file.toFile());
            } catch (IOException e) {
                LOG.warn("Replacing the unreadable MD5 file of a snapshot: snapshot={}", file);
                writeChecksum(file, MD5FileUtil.computeMd5ForFile(file.toFile()));
            }
        }
    }

    /// Ratis keeps the chunks of every interrupted transfer, and each retry has a new id.
    ///
    /// @param current the id of the transfer in progress
    static void removeAbandoned(Path received, String current) {
        try {
            for (var transfer : named(received, "snapshot-")) {
                if (!transfer.endsWith("snapshot-" + current)) {
                    FileUtils.deleteFully(transfer);
                }
            }
        } catch (IOException e) {
            LOG.warn("Cannot remove incomplete snapshots: directory={} error={}", received, Causes.sentence(e));
        }
    }

    /// Before received snapshots take their place: the log that they stand for is thrown away then.
    ///
    /// @param received a directory, or nothing
    public static void writeThrough(Path received) throws IOException {
        if (!Files.exists(received)) {
            return;
        }
        try (var below = Files.walk(received)) {
            for (var each : below.sorted().toList()) {
                if (Files.isDirectory(each)) {
                    DurableFiles.syncDirectory(each);
                } else {
                    try (var channel = FileChannel.open(each, StandardOpenOption.WRITE)) {
                        channel.force(true);
                    }
                }
            }
        }
    }

    /// Nothing is to be restored: refuses what would make an empty state of it that is not the truth.
    ///
    /// @param snapshots the directory that Ratis found nothing in; it says the same of one that it cannot read
    public static void requireNoneNeeded(Path snapshots) throws IOException {
        if (Files.exists(snapshots)
                && named(snapshots, "").stream().anyMatch(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX
                        .matcher(file.getFileName().toString()).matches())) {
            throw new IOException("the snapshots in " + snapshots + " cannot be read");
        }
    }

    /// The position of the snapshot that Ratis will load: the newest one, preferring those with an MD5 file.
    static TermIndex latest(Path group) throws IOException {
        return latestFile(group).map(Path::toFile).map(SimpleStateMachineStorage::getTermIndexFromSnapshotFile)
                .orElse(TermIndex.INITIAL_VALUE);
    }

    public static Optional<Path> latestFile(Path group) throws IOException {
        var snapshots = group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME);
        if (!Files.exists(snapshots)) {
            return Optional.empty();
        }
        return named(snapshots, "").stream().map(Path::toFile)
                .filter(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(file.getName()).matches())
                .max(Comparator.comparing((File file) -> MD5FileUtil.getDigestFileForFile(file).exists())
                        .thenComparing(SimpleStateMachineStorage::getTermIndexFromSnapshotFile))
                .map(File::toPath);
    }

    /// Whether entries are missing between the snapshot and the log.
    public static boolean hasGap(Path group) throws IOException {
        return SegmentFile.firstIndex(group.resolve(RaftStorageDirectory.CURRENT_DIR_NAME))
                .orElse(0) > latest(group).getIndex() + 1;
    }

    /// Like [#latest], but fails on a gap between snapshot and log, with which Ratis would start and apply nothing.
    static TermIndex requireCovering(Path group, long firstLogIndex) throws IOException {
        var latest = latest(group);
        if (firstLogIndex > latest.getIndex() + 1) {
            throw new IOException("there is no snapshot in "
                    + group.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME)
                    + (latest.getIndex() < 0 ? "" : " after entry " + latest.getIndex())
                    + ", and the log begins with entry " + firstLogIndex);
        }
        return latest;
    }

    private static List<Path> named(Path directory, String beginning) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(beginning)).sorted().toList();
        }
    }
}
