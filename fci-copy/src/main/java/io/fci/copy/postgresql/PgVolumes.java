package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Marks the volumes of a copy as its own, and tells one that is not mounted from one that is empty.
///
/// @param owner identifies the group and the node
record PgVolumes(PgLayout layout, String owner) {
    /// An operator creates it to say that the host's mounts are as they should be.
    private static final String ACCEPTED = "accept-mounts";

    /// It is beside the data directory, whose own volume may be missing.
    VolumeList recorded() throws IOException {
        return VolumeList.parse(DurableFile.read(layout.home().resolve(VolumeList.FILE)));
    }

    boolean isMarked(PgVolume volume) throws IOException {
        return DurableFile.read(volume.marker()).strip().equals(owner);
    }

    void mark(PgVolume volume) throws IOException {
        if (!isMarked(volume)) {
            DurableFile.write(volume.marker(), owner + "\n");
        }
    }

    /// Of a data directory that is this copy's. A volume without a mark counts only when it is new, and has data.
    ///
    /// @return why a server cannot use them; empty if it can
    Optional<String> markNew() throws IOException {
        var known = recorded();
        Optional<String> problem = Optional.empty();
        for (var volume : PgVolume.of(layout.data()).values()) {
            boolean isNew = !known.owner().equals(owner) || !known.volumes().contains(volume);
            if (isNew && !volume.entries().isEmpty()) {
                mark(volume);
            } else if (!isMarked(volume)) {
                problem = Optional
                        .of(volume.directory() + " does not hold this copy's " + (volume.isWal() ? "WAL" : "tablespace")
                                + "; mount its volume, or run 'fci rebuild' if that is lost"
                                + (lacksOnlyItsMark(volume, known)
                                        ? "; if only " + volume.marker() + " was deleted, create "
                                                + layout.home().resolve(ACCEPTED)
                                        : ""));
            }
        }
        return problem;
    }

    /// Whether an operator has confirmed the host's mounts.
    boolean areAccepted() {
        return Files.exists(layout.home().resolve(ACCEPTED));
    }

    /// For volumes that a running server or an operator vouches for. A cleanup job may delete files that it does not
    /// know.
    void restoreMarks() throws IOException {
        var known = recorded();
        for (var volume : PgVolume.of(layout.data()).values()) {
            if (lacksOnlyItsMark(volume, known)) {
                mark(volume);
            }
        }
    }

    private static boolean lacksOnlyItsMark(PgVolume volume, VolumeList known) throws IOException {
        return DurableFile.read(volume.marker()).isBlank() && !volume.entries().isEmpty()
                && known.mountOf(volume.directory()).equals(Optional.of(HostMounts.read().pointOf(volume.directory())));
    }

    /// Records the volumes of a copy that has them all, also where other copies can read that.
    ///
    /// @return a directory on each volume, in which a probe may write
    List<Path> record() throws IOException {
        var table = HostMounts.read();
        var mounts = new LinkedHashMap<PgVolume, Path>();
        mounts.put(new PgVolume(layout.data(), VolumeList.DATA), table.pointOf(layout.data()));
        for (var volume : PgVolume.of(layout.data()).values()) {
            if (isMarked(volume)) {
                mounts.put(volume, table.pointOf(volume.directory()));
            }
        }
        var before = recorded();
        var list = new VolumeList(owner, mounts);
        for (var file : List.of(layout.home().resolve(VolumeList.FILE), layout.data().resolve(VolumeList.FILE))) {
            if (!DurableFile.read(file).equals(list.text())) {
                DurableFile.write(file, list.text());
            }
        }
        for (var dropped : before.volumes()) {
            if (!mounts.containsKey(dropped) && isMarked(dropped)) {
                DurableFile.delete(dropped.marker());
            }
        }
        for (var volume : mounts.keySet()) {
            ownLostAndFound(volume.directory().resolve("lost+found"));
        }
        Files.deleteIfExists(layout.home().resolve(ACCEPTED));
        return Stream.concat(Stream.of(layout.isPinned() ? layout.data() : layout.home()),
                list.volumes().stream().map(PgVolume::directory)).toList();
    }

    /// PostgreSQL's tools fail on a directory that they cannot read. The owner of its parent may replace an empty one.
    private static void ownLostAndFound(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) && !Files.isReadable(directory)
                && directory.toFile().delete()) {
            PgData.createDirectories(directory);
        }
    }

    /// For a directory that is about to be taken for empty.
    ///
    /// @param primary counts where this host has no record of its own
    void requireMounted(Path directory, Optional<VolumeList> primary) throws IOException {
        if (areAccepted()) {
            return;
        }
        var evidence = new LinkedHashMap<Path, String>();
        HostMounts.configured(Path.of("/etc/fstab")).forEach(point -> evidence.put(point, "is in /etc/fstab"));
        recorded().mountOf(directory).ifPresentOrElse(point -> evidence.put(point, "was mounted before"),
                () -> primary.flatMap(list -> list.mountOf(directory))
                        .ifPresent(point -> evidence.put(point, "is mounted on the primary")));
        var table = HostMounts.read();
        for (var each : evidence.entrySet()) {
            if (table.lacks(each.getKey(), directory)) {
                throw new IOException(
                        each.getKey() + " is not mounted, but " + each.getValue() + "; mount it, or create "
                                + layout.home().resolve(ACCEPTED) + " if this host has no such volume");
            }
        }
    }

    /// Creates the directories of the primary's tablespaces that this copy lacks.
    void prepareNewTablespaces(PgSource source) throws IOException {
        var own = PgVolume.of(layout.data()).keySet();
        for (var tablespace : source.tablespaces()) {
            if (source.volumes().volumes().contains(tablespace.volume())
                    && own.stream().noneMatch(link -> link.endsWith(tablespace.id()))) {
                prepare(tablespace.volume(), source.volumes());
            }
        }
    }

    /// Creates its directory, unless that would end up on the wrong file system.
    void prepare(PgVolume volume, VolumeList primary) throws IOException {
        var directory = volume.directory();
        if (!isMarked(volume)) {
            requireMounted(directory, Optional.of(primary));
        }
        if (!Files.isWritable(HostMounts.existing(directory))) {
            throw new IOException("the primary's " + (volume.isWal() ? "WAL" : "tablespace") + " needs the directory "
                    + directory + " here, owned by " + PgServer.USER);
        }
        PgData.createDirectories(directory);
    }
}
