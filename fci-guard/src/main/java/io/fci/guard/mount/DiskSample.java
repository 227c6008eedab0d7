package io.fci.guard.mount;

import io.fci.guard.linux.StorageCalls;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

/// Reads a little of a device, so that two nodes can tell whether they have the same one. Names, UUIDs and serial
/// numbers cannot tell that, because a cloned virtual machine has those of its original.
///
/// @param writable an ordinary file system on the device is mounted for writing on this node
/// @param digest of the superblocks and of one more block
public record DiskSample(boolean writable, String digest) {
    /// Includes the superblock of every common file system.
    private static final int HEAD_BYTES = 128 * 1_024;
    private static final int BLOCK_BYTES = 4_096;
    /// They coordinate their writers.
    private static final Set<String> CLUSTER_TYPES = Set.of("acfs", "cvfs", "gfs", "gfs2", "gpfs", "ocfs2", "scoutfs",
            "vxfs");

    /// May block on dead storage, so the caller bounds the time.
    ///
    /// @param offset of the further block
    /// @param evenIfUnused otherwise a device is read only if it is mounted for writing
    /// @return empty if nothing was read, as for a network share or a cluster file system
    public static Optional<DiskSample> of(String device, String directory, String type, String options, long offset,
            boolean evenIfUnused, MountProbe.Viewers viewers) throws IOException {
        try {
            var spec = new MountSpec(device, directory, type, new MountOptions(options));
            var source = MountSource.of(spec);
            var file = file(source);
            if (file.isEmpty() || CLUSTER_TYPES.contains(type)) {
                return Optional.empty();
            }
            boolean writable = isWritable(source, viewers);
            var written = ImageOffset.of(spec.options());
            long start = written.matches("[0-9]{1,18}") ? Long.parseLong(written) : 0;
            return writable || evenIfUnused
                    ? Optional.of(new DiskSample(writable, digest(file.get(), start, offset)))
                    : Optional.empty();
        } catch (InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Makes the device differ from its clones, by writing random bytes to a file that never appears.
    ///
    /// @return the offset of those bytes on the device
    static long mark(MountSpec spec) throws IOException {
        var mount = writableMount(MountSource.of(spec), ProcessEntry.self())
                .orElseThrow(() -> new IOException(spec.device() + " is not mounted for writing"));
        var bytes = new byte[BLOCK_BYTES];
        new SecureRandom().nextBytes(bytes);
        // The offsets of btrfs are not those of a device, but each commit changes its superblock.
        return StorageCalls.writeUnnamedBlock(Path.of(mount.point()), bytes, mount.type().equals("btrfs"));
    }

    private static Optional<Path> file(MountSource source) {
        return switch (source) {
            case MountSource.Block block -> Optional.of(block.path());
            case MountSource.Image image -> Optional.of(image.path());
            case MountSource.Network _,MountSource.Bind _,MountSource.Named _,MountSource.Missing _ -> Optional.empty();
        };
    }

    private static boolean isWritable(MountSource source, MountProbe.Viewers viewers) throws IOException {
        if (writableMount(source, ProcessEntry.self()).isPresent()) {
            return true;
        }
        for (var process : ProcessEntry.withOtherMounts(viewers.pids().stream().map(ProcessEntry::new).toList())) {
            if (writableMount(source, process).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static Optional<Mount> writableMount(MountSource source, ProcessEntry process) throws IOException {
        // A read-only bind mount does not stop the file system below it from writing.
        return process.mounts(mount -> !mount.superOptions().has("ro") && !CLUSTER_TYPES.contains(mount.type())
                && source.shownBy(mount, mount.point())).mounts().stream().findFirst();
    }

    private static String digest(Path file, long start, long offset) throws IOException {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update(StorageCalls.readDirectly(file, aligned(start), HEAD_BYTES));
            // The second block is for one that is not aligned.
            digest.update(StorageCalls.readDirectly(file, aligned(start + offset), 2 * BLOCK_BYTES));
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private static long aligned(long offset) {
        return offset - offset % BLOCK_BYTES;
    }
}
