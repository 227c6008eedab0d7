package io.fci.guard.mount;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Finds the journal of an ext3 or ext4 file system that keeps it on another device.
final class ExternalJournal {
    /// Offsets on the device; see "Super Block" in the kernel's ext4 documentation.
    private static final int MAGIC = 0x438;
    private static final int JOURNAL_UUID = 0x4d0;
    private static final int JOURNAL_INODE = 0x4e0;
    private static final int SUPERBLOCK_END = 0x800;
    private static final short EXT_MAGIC = (short) 0xef53;
    private static final int BLKID_NOT_FOUND = 2;

    private ExternalJournal() {}

    /// Every device with the journal's UUID, because fsck may choose any path to it.
    static List<Path> devices(Path fileSystem) throws IOException {
        var uuid = uuid(fileSystem);
        if (uuid.isEmpty()) {
            return List.of();
        }
        var found = Tool.run("blkid", List.of("-c", "/dev/null", "-o", "device", "-t", "UUID=" + uuid.get()));
        if (found.status() != 0 && found.status() != BLKID_NOT_FOUND) {
            throw new IOException("cannot find the journal device of " + fileSystem + ": " + found.output());
        }
        return found.output().lines().filter(line -> line.startsWith("/")).map(Path::of).toList();
    }

    /// Reads the superblock itself, so that the usual failover starts no further program.
    private static Optional<UUID> uuid(Path fileSystem) throws IOException {
        ByteBuffer bytes;
        try (var in = Files.newInputStream(fileSystem)) {
            bytes = ByteBuffer.wrap(in.readNBytes(SUPERBLOCK_END));
        } catch (IOException e) {
            throw new IOException("cannot read the superblock of " + fileSystem + ": " + e.getMessage(), e);
        }
        if (bytes.limit() < SUPERBLOCK_END) {
            return Optional.empty();
        }
        var uuid = new UUID(bytes.getLong(JOURNAL_UUID), bytes.getLong(JOURNAL_UUID + Long.BYTES));
        bytes.order(ByteOrder.LITTLE_ENDIAN);
        boolean external = bytes.getShort(MAGIC) == EXT_MAGIC && bytes.getInt(JOURNAL_INODE) == 0
                && !uuid.equals(new UUID(0, 0));
        return external ? Optional.of(uuid) : Optional.empty();
    }
}
