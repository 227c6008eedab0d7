package io.fci.guard.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/// Makes a device read-only while ext3 or ext4 is being mounted. Despite `ro,noload`, the driver otherwise deletes
/// orphan inodes, which corrupts a file system that another node has mounted or has yet to recover.
record WriteProtection(RecordStore store, Disk disk) {
    Tool.Result mount(List<String> arguments) throws IOException {
        try {
            apply();
            return Tool.run("mount", arguments);
        } finally {
            lift();
        }
    }

    private void apply() throws IOException {
        if (BlockDevices.attribute(disk.number().sysfs().resolve("ro")).filter("1"::equals).isPresent()) {
            return;
        }
        // Noted first, so that a stop can undo it after a kill.
        Files.writeString(store.protectionMark(), "");
        var result = Tool.run("blockdev", List.of("--setro", disk.path().toString()));
        if (result.status() != 0) {
            throw new IOException("cannot make " + disk.path() + " read-only: " + result.output());
        }
    }

    /// Leaves a device alone that was read-only before the start.
    void lift() throws IOException {
        if (Files.exists(store.protectionMark()) && !disk.replaced() && disk.file().isPresent()) {
            var result = Tool.run("blockdev", List.of("--setrw", disk.path().toString()));
            if (result.status() != 0) {
                // No reason to block the group: a dead device cannot be opened.
                System.err.println(disk.path() + " stays read-only: " + result.output());
            }
        }
        Files.deleteIfExists(store.protectionMark());
    }
}
