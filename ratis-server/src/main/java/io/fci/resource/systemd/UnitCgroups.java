package io.fci.resource.systemd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Asks the kernel about a unit's cgroup: with `KillMode=process`, an inactive unit may still have processes.
public final class UnitCgroups {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private UnitCgroups() {}

    /// @param cgroup the unit's `ControlGroup` property, which is empty if it has none
    public static boolean hasProcesses(String cgroup) throws IOException {
        var root = Files.exists(ROOT.resolve("cgroup.procs")) ? ROOT : ROOT.resolve("unified");
        try {
            return !cgroup.isEmpty()
                    && Files.readAllLines(Path.of(root + cgroup, "cgroup.events")).contains("populated 1");
        } catch (NoSuchFileException _) {
            return false;
        }
    }
}
