package io.fci.guard.containment;

import io.fci.guard.linux.StorageCalls;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// Removes the slice of a group once the group's own cgroup is gone and `fci-unit` has stopped its units. It calls
/// systemd, so it has a thread of its own.
final class SliceCleaner {
    private static final Path DROP_INS = Path.of("/run/systemd/system");
    private static final String DROP_IN = "zzz-fci.conf";
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final Path root;
    private final GroupSlices slices;
    private final ServiceManagers managers;
    private final Log log;
    private final Thread thread = Thread.ofPlatform().daemon().name("slice-cleaner").unstarted(this::run);

    /// @param root the cgroup of this node's groups
    SliceCleaner(Path root, GroupSlices slices, ServiceManagers managers, Log log) {
        this.root = root;
        this.slices = slices;
        this.managers = managers;
        this.log = log;
    }

    void start() {
        thread.start();
    }

    /// The cgroup may have been created or removed.
    void changed(Path cgroup) {
        if (root.equals(cgroup.getParent()) || slices.parent().equals(cgroup.getParent())) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        boolean failing = false;
        while (true) {
            try {
                if (removeUnused()) {
                    LockSupport.park(this);
                } else {
                    LockSupport.parkNanos(RETRY_NANOS);
                }
                failing = false;
            } catch (IOException | RuntimeException e) {
                if (!failing) {
                    log.warn("Cannot remove the slice of a stopped group, will retry", "error", e);
                }
                failing = true;
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /// @return whether only the slices of open groups are left
    private boolean removeUnused() throws IOException {
        var closed = new ArrayList<>(slices.all());
        closed.removeIf(slice -> !Files.notExists(root.resolve(GroupSlices.groupOf(slice).orElseThrow())));
        if (closed.isEmpty()) {
            return true;
        }
        for (var slice : closed) {
            // Newer systemd is blocked while a stop command waits in a frozen slice.
            Cgroups.kill(slice);
        }
        var dropIns = dropInLines();
        boolean all = true;
        for (var slice : closed) {
            if (dropIns.contains("Slice=" + Cgroups.name(slice)) || Cgroups.isPopulated(slice)) {
                all = false;
            } else {
                remove(slice);
            }
        }
        return all;
    }

    private void remove(Path slice) throws IOException {
        // A mount inside a removed cgroup could not be unmounted any more.
        while (slices.isMasked(slice)) {
            StorageCalls.unmount(Path.of("/proc/self"), slice.resolve("cgroup.freeze"));
        }
        // No unit is assigned to it any more, so nothing can run there.
        Cgroups.setFrozen(slice, false);
        managers.stopSlice(Cgroups.name(slice));
        // systemd removes only the cgroup of a slice that it knows.
        Files.deleteIfExists(slice);
    }

    private static Set<String> dropInLines() throws IOException {
        var lines = new HashSet<String>();
        try (var directories = Files.newDirectoryStream(DROP_INS, "*.service.d")) {
            for (var directory : directories) {
                try {
                    lines.addAll(Files.readAllLines(directory.resolve(DROP_IN)));
                } catch (NoSuchFileException notOfFci) {
                    continue;
                }
            }
        }
        return lines;
    }
}
