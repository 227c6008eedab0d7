package io.fci.guard.mount;

import io.fci.guard.linux.StorageCalls;
import io.fci.guard.linux.SystemCallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A block device by its identity, which outlasts its names.
///
/// @param sequence the kernel's `diskseq`, which tells it from a later device with its number; empty before Linux 5.15
/// @param btrfs the UUID of the btrfs on it, which stays mounted when this device fails, is replaced or is removed
record Disk(Path path, DeviceNumber number, String sequence, Optional<String> btrfs) {
    static Disk of(Path path, DeviceNumber number) throws IOException {
        return new Disk(path, number, sequenceOf(number), Optional.empty());
    }

    /// This disk after `mount` has been made from it.
    Disk carrying(Mount mount) throws IOException {
        return mount.type().equals("btrfs") ? new Disk(path, number, sequence, BlockDevices.btrfsOn(number)) : this;
    }

    /// The devices that its btrfs has now.
    Set<DeviceNumber> btrfsMembers() throws IOException {
        return btrfs.isPresent() ? BlockDevices.btrfsMembers(btrfs.get()) : Set.of();
    }

    private static String sequenceOf(DeviceNumber number) throws IOException {
        boolean partition = Files.exists(number.sysfs().resolve("partition"));
        return BlockDevices.attribute(number.sysfs().resolve(partition ? "../diskseq" : "diskseq")).orElse("");
    }

    /// Whether its number now belongs to another device.
    boolean replaced() throws IOException {
        String now = sequenceOf(number);
        return !now.isEmpty() && !sequence.isEmpty() && !now.equals(sequence);
    }

    /// Whether it has been neither removed nor replaced.
    boolean isAttached() throws IOException {
        return Files.exists(number.sysfs()) && !replaced();
    }

    /// Whether the mount has this disk's own number, which outlives the mount. An anonymous number does not, and
    /// neither does that of a loop device, which the next image may get at once.
    boolean carriesDirectly(Mount mount) throws IOException {
        return mount.device().equals(number) && isAttached() && !isLoop();
    }

    private boolean isLoop() {
        return Files.exists(number.sysfs().resolve("loop")) || Files.exists(number.sysfs().resolve("../loop"));
    }

    /// Its device file, unless that has been removed.
    Optional<Path> file() throws IOException {
        return BlockDevices.number(path).filter(number::equals).map(_ -> path);
    }

    /// Whether nothing in this kernel holds it: no mount in any namespace, no detached mount, no overlay, no fsck.
    boolean free() throws IOException {
        if (!btrfsMembers().isEmpty()) {
            return false;
        }
        if (replaced()) {
            return true;
        }
        if (file().isPresent()) {
            return opensExclusively(path);
        }
        var temporary = Path.of("/dev/.fci-" + number + "-" + System.nanoTime());
        var made = Tool.run("mknod", List.of("-m", "600", temporary.toString(), "b", Integer.toString(number.major()),
                Integer.toString(number.minor())));
        if (made.status() != 0) {
            throw new IOException("cannot verify that " + path + " is free: " + made.output());
        }
        try {
            return opensExclusively(temporary);
        } finally {
            Files.delete(temporary);
        }
    }

    private boolean opensExclusively(Path file) throws IOException {
        try {
            StorageCalls.openExclusively(file);
            return true;
        } catch (SystemCallException e) {
            return switch (e.errno()) {
                case StorageCalls.EBUSY -> false;
                // The device was removed or is offline. The kernel checks for a holder before it asks the driver.
                case StorageCalls.ENXIO, SystemCallException.ENODEV, StorageCalls.ENOMEDIUM -> true;
                default -> throw new IOException("cannot verify that " + path + " is free: " + e.getMessage(), e);
            };
        }
    }
}
