package io.fci.guard.mount;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.concurrent.locks.LockSupport;

/// Ends the users of a network share while it is still mounted. The forced unmount would fail their last writes, and
/// only the share's device number reveals the user of a lazily detached bind mount.
final class ShareUsers {
    private static final Duration POLL = Duration.ofMillis(50);

    private final MountRecord record;
    private final MountUsers users;

    /// @param whole every mount of the share is the resource's
    ShareUsers(MountRecord record, Mount original, UnmountPass.Ownership ownership, boolean whole) throws IOException {
        var targets = new HashSet<Integer>();
        var attached = new HashSet<Integer>();
        // Directories of one NFS export have one device number.
        boolean deviceIsShared = false;
        var views = new ArrayList<>(ProcessEntry.withOtherMounts());
        views.add(ProcessEntry.self());
        for (var process : views) {
            for (var mount : process.mounts().mounts()) {
                attached.add(mount.id());
                if (ownership.owns(mount)) {
                    targets.add(mount.id());
                } else {
                    deviceIsShared |= mount.device().equals(original.device());
                }
            }
        }
        this.record = record;
        this.users = new MountUsers(targets, attached, record, whole && !deviceIsShared);
    }

    /// Gives up after `limit`, because a user that waits for a dead server may exit only after the forced unmount.
    ///
    /// @return whether any user is left, and every mount of the device is the resource's
    boolean evict(MountEviction eviction, Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        // A descriptor vanishes from /proc before its close has flushed the file, so only the exit proves that.
        var exiting = new HashSet<ProcessHandle>();
        while (true) {
            var found = users.withOpenFiles();
            found.forEach(user -> exiting.add(user.handle()));
            exiting.removeIf(ShareUsers::hasExited);
            if ((found.isEmpty() && exiting.isEmpty()) || System.nanoTime() - deadline > 0) {
                return !found.isEmpty() && users.wholeDisk();
            }
            eviction.signal(found, record.directory());
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /// The last thread closes the files, and may outlive the first.
    private static boolean hasExited(ProcessHandle handle) {
        var process = new ProcessEntry((int) handle.pid());
        return !handle.isAlive() || (process.field("status", "State").orElse("Z").startsWith("Z")
                && process.field("status", "Threads").orElse("1").equals("1"));
    }
}
