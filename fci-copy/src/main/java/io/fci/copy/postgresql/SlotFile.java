package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The file of a replication slot (`ReplicationSlotOnDisk`). No function of PostgreSQL creates a slot at an earlier
/// position, so only the file lets a former primary or a clone keep a slot whose client is away.
final class SlotFile {
    private static final int MAGIC = 0x1051CA1;
    private static final int CHECKSUM = 4;
    private static final int VERSION = 8;
    private static final int DATABASE = 80;
    private static final int XMIN = 88;
    private static final int CATALOG_XMIN = 92;
    private static final int RESTART = 96;
    private static final int SYNCED = 193;
    private static final int FAILOVER = 194;
    private static final int BYTES = 200;
    /// That of PostgreSQL 17 and 18, which is the first with the two flags.
    private static final int MAX_VERSION = 5;

    private final ByteBuffer bytes;

    private SlotFile(byte[] content) {
        bytes = ByteBuffer.wrap(content).order(ByteOrder.nativeOrder());
    }

    /// Empty if it is damaged, or of an unknown format.
    static Optional<SlotFile> parse(byte[] content) {
        return Optional.of(new SlotFile(content.clone()))
                .filter(file -> content.length == BYTES && file.bytes.getInt(0) == MAGIC
                        && file.bytes.getInt(VERSION) <= MAX_VERSION && file.bytes.getInt(CHECKSUM) == file.checksum());
    }

    private static Optional<SlotFile> read(Path directory) throws IOException {
        return Files.isDirectory(directory)
                ? parse(DurableFile.read(directory.resolve("state")).getBytes(StandardCharsets.ISO_8859_1))
                : Optional.empty();
    }

    /// Those that are not FCI's own.
    static List<SlotFile> ofUsers(Path data) throws IOException {
        var files = new ArrayList<SlotFile>();
        for (var slot : PgData.list(data.resolve("pg_replslot"))) {
            if (!slot.getFileName().toString().startsWith(PgPrimaryAccess.SLOT_PREFIX)) {
                read(slot).ifPresent(files::add);
            }
        }
        return files;
    }

    private int checksum() {
        var crc = new CRC32C();
        crc.update(bytes.array(), VERSION, BYTES - VERSION);
        return (int) crc.getValue();
    }

    long restart() {
        return bytes.getLong(RESTART);
    }

    boolean isPhysical() {
        return bytes.getInt(DATABASE) == 0;
    }

    boolean failsOver() {
        return !isPhysical() && bytes.getInt(VERSION) == MAX_VERSION && bytes.get(FAILOVER) != 0;
    }

    /// A standby synchronises only the logical slots that it takes for copies. The horizons of a physical one would
    /// never move there, and hold back the primary's vacuum.
    void storeForStandby(Path directory) throws IOException {
        if (isPhysical()) {
            bytes.putInt(XMIN, 0).putInt(CATALOG_XMIN, 0);
        } else {
            bytes.put(SYNCED, (byte) 1);
        }
        var text = new String(bytes.putInt(CHECKSUM, checksum()).array(), StandardCharsets.ISO_8859_1);
        var file = PgData.createDirectories(directory).resolve("state");
        if (!DurableFile.read(file).equals(text)) {
            DurableFile.write(file, text);
        }
    }

    /// Turns the slots of a former primary into copies. A failure must not keep the server from starting.
    static void prepareStart(PgLayout layout, CopyGoal goal) {
        var settings = goal.postgres().settings();
        try {
            var copied = DeclaredSlots.copied(layout);
            for (var slot : PgData.list(layout.data().resolve("pg_replslot"))) {
                var name = slot.getFileName().toString();
                var file = read(slot);
                if (goal.task() instanceof CopyGoal.Follow && copied.contains(name)
                        && !settings.slotNames().contains(name)) {
                    // A running standby cannot drop a synchronised slot.
                    PgData.deleteTree(Files.move(slot, slot.resolveSibling(name + ".tmp")));
                } else if (file.filter(each -> each.isPhysical()
                        ? settings.slotNames().contains(name)
                        : each.failsOver() && settings.hasLogicalSlots()).isPresent()) {
                    file.get().storeForStandby(slot);
                }
            }
            DeclaredSlots.setCopied(layout,
                    Stream.concat(settings.slotNames().stream(), copied.stream()).distinct().toList());
        } catch (IOException e) {
            System.err.println("fci-copy: cannot prepare the replication slots: " + e);
        }
    }
}
