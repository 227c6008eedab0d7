package io.fci.guard.mount;

import io.fci.guard.linux.StorageCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// One attempt to remove a resource's mounts, with what is mounted inside them, from every mount namespace. A service
/// that got a private namespace while the resource was online has a copy of the mount, even if it never uses it.
final class UnmountPass {
    /// These types keep the data of closed files in memory, and a forced unmount discards it.
    private static final Set<String> WRITES_AFTER_CLOSE = Set.of("ceph", "lustre");

    interface Ownership {
        boolean owns(Mount mount) throws IOException;
    }

    private final Ownership ownership;
    private final List<MountRecord> otherGroups;
    private final boolean whole;
    private final ProcessEntry self = ProcessEntry.self();
    private final Set<Integer> attached = new HashSet<>();
    private final Set<Integer> remaining = new HashSet<>();
    private final List<String> obstacles = new ArrayList<>();
    private boolean progressed;

    /// @param whole every mount of the file system is the resource's
    UnmountPass(Ownership ownership, List<MountRecord> otherGroups, boolean whole) throws IOException {
        this.ownership = ownership;
        this.otherGroups = otherGroups;
        this.whole = whole;
    }

    void run() throws IOException {
        // First here, because propagation removes most copies.
        runInOwnNamespace();
        for (var process : ProcessEntry.withOtherMounts()) {
            clear(process);
        }
    }

    /// Reads no other process.
    void runInOwnNamespace() throws IOException {
        clear(self);
    }

    boolean progressed() {
        return progressed;
    }

    /// Why mounts remain; empty if none does.
    List<String> obstacles() {
        return obstacles;
    }

    MountUsers users(MountRecord record, boolean wholeDisk) {
        return new MountUsers(remaining, attached, record, wholeDisk);
    }

    private void clear(ProcessEntry process) throws IOException {
        var table = process.mounts();
        var handled = new HashSet<Integer>();
        for (var mount : table.mounts()) {
            if (attached.add(mount.id()) && ownership.owns(mount)) {
                removeTree(process, table, mount, handled);
            }
        }
    }

    private void removeTree(ProcessEntry process, MountTable table, Mount mount, Set<Integer> handled)
            throws IOException {
        if (!handled.add(mount.id())) {
            return;
        }
        for (var other : otherGroups) {
            if (other.identity().filter(made -> made.mount().device().equals(mount.device())).isPresent()
                    && other.samePlace(mount)) {
                obstacles.add("group '" + other.group() + "' has a mount at " + mount.point());
                return;
            }
        }
        remaining.add(mount.id());
        boolean owned = ownership.owns(mount);
        try {
            for (var child : table.children(mount).reversed()) {
                boolean covers = child.point().equals(mount.point());
                if (covers && owned && !ownership.owns(child)) {
                    throw new IOException(child.source() + " is mounted on top of it; unmount that");
                }
                // Below a bind of one of the node's directories, the unmount would propagate to the original.
                if (!covers && !(owned && whole) && reachable(process, mount)) {
                    StorageCalls.stopPropagation(process.directory(), Path.of(mount.point()));
                }
                removeTree(process, table, child, handled);
            }
            if (reachable(process, mount)) {
                unmount(process, table, mount);
            }
            remaining.remove(mount.id());
            progressed = true;
        } catch (IOException e) {
            obstacles.add(mount.point() + (process.equals(self)
                    ? ""
                    : " in the mount namespace of process " + process.describe()) + ": " + e.getMessage());
        }
    }

    /// An unmount takes a path, so that path must lead to this very mount. False if the mount is gone.
    private static boolean reachable(ProcessEntry process, Mount mount) throws IOException {
        var table = process.mounts();
        if (table.at(mount.point()).stream().noneMatch(other -> other.id() == mount.id())) {
            return false;
        }
        if (mount.point().equals("/") || !table.visible(mount)) {
            throw new IOException(mount.point().equals("/") ? "it is the root directory" : "another mount hides it");
        }
        return true;
    }

    private void unmount(ProcessEntry process, MountTable table, Mount mount) throws IOException {
        if (!process.equals(self)) {
            StorageCalls.unmount(process.directory(), Path.of(mount.point()));
            return;
        }
        // umount(8) rather than the system call: it runs the type's helper and updates /run/mount/utab.
        var result = Tool.run("umount", arguments(mount, table));
        if (result.status() != 0) {
            throw new IOException(result.output().replace("umount: " + mount.point() + ": ", ""));
        }
    }

    /// Force keeps a dead server from blocking the unmount. It aborts the requests of every mount of that file system,
    /// so only the last one gets it.
    static List<String> arguments(Mount mount, MountTable table) {
        boolean last = table.mounts().stream().filter(other -> other.device().equals(mount.device())).count() == 1;
        return NetworkShare.isNetwork(mount.type()) && !WRITES_AFTER_CLOSE.contains(mount.type()) && last
                ? List.of("--no-canonicalize", "-f", "--", mount.point())
                : List.of("--no-canonicalize", "--", mount.point());
    }
}
