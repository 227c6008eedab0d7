package io.fci.guard.mount;

import io.fci.guard.linux.StorageCalls;
import io.fci.guard.linux.SystemCallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/// Verifies that the resource's mount is the one at its directory, and that the storage completes real I/O.
record MonitorAction(MountSpec spec, RecordStore store) {
    /// A failover cures none of these: a full disk, a server that squashes root, no unnamed files, a bound file,
    /// no support for write or fsync.
    private static final Set<Integer> HARMLESS = Set.of(StorageCalls.ENOSPC, StorageCalls.EDQUOT, StorageCalls.EACCES,
            SystemCallException.EPERM, SystemCallException.EOPNOTSUPP, StorageCalls.ENOTDIR, StorageCalls.EINVAL);
    private static final Set<String> NEVER_WRITABLE = Set.of("squashfs", "erofs", "iso9660", "cramfs");
    /// A failover waits for the first check. The mount has just done I/O, so that check is only a stat.
    private static final Duration JUST_MOUNTED = Duration.ofMillis(500);

    private interface Access {
        void run() throws IOException;
    }

    void run() throws IOException {
        var table = MountTable.current();
        var record = RecordRecovery.load(spec, store, table);
        String directory = table.canonical(spec.directory());
        var top = table.top(directory);
        if (record.isEmpty() || top.isEmpty() || !record.get().matches(top.get(), table)) {
            boolean hidden = record.flatMap(known -> known.original(table)).filter(own -> !table.visible(own))
                    .isPresent();
            throw new IOException(hidden
                    ? "another mount hides " + spec.device() + " at " + spec.directory()
                    : spec.device() + " is not mounted at " + spec.directory()
                            + top.map(other -> " by FCI; the mount there shows " + other.source()).orElse(""));
        }
        boolean writable = !spec.options().readOnly() && !NEVER_WRITABLE.contains(top.get().type());
        if (writable && top.get().readOnly()) {
            throw new IOException(spec.directory() + " has become read-only");
        }
        if (top.get().superOptions().has("shutdown")) {
            throw new IOException(spec.directory() + " has shut down after an error");
        }
        if (record.get().disk().isPresent() && store.writtenWithin(JUST_MOUNTED) && Files.exists(Path.of(directory))) {
            return;
        }
        exercise(record.get(), Path.of(directory), top.get(), writable);
    }

    private void exercise(MountRecord record, Path directory, Mount mount, boolean writable) throws IOException {
        if (writable && succeeds(() -> StorageCalls.writeUnnamedFile(directory))) {
            return;
        }
        succeeds(() -> StorageCalls.locate(directory));
        succeeds(() -> StorageCalls.queryFileSystem(directory));
        // A btrfs on several devices survives the loss of one.
        if (record.disk().isPresent() && record.disk().get().file().isPresent() && (!mount.type().equals("btrfs")
                || BlockDevices.btrfsMembers(record.disk().get().number()).size() == 1)) {
            succeeds(() -> StorageCalls.readDirectly(record.disk().get().path()));
        }
    }

    /// False if the access was refused for a harmless reason.
    private boolean succeeds(Access access) throws IOException {
        try {
            access.run();
            return true;
        } catch (SystemCallException e) {
            if (HARMLESS.contains(e.errno())) {
                return false;
            }
            throw new IOException("I/O on " + spec.directory() + " fails: " + e.getMessage(), e);
        }
    }
}
