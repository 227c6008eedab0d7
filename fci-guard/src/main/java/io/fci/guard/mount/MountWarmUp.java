package io.fci.guard.mount;

import io.fci.guard.linux.StorageCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The training run for the command's AOT cache. It needs no privileges and mounts nothing.
final class MountWarmUp {
    private MountWarmUp() {}

    static void run(Path scratch) throws IOException {
        var image = Files.writeString(Files.createDirectories(scratch).resolve("image"), "");
        var spec = new MountSpec(image.toString(), scratch.resolve("mount").toString(), "ext4", new MountOptions(""));
        for (String action : List.of("start", "monitor", "stop")) {
            try {
                FileSystemCommand.run(action, spec, true, Map.of("FCI_GROUP", "warm", "FCI_RESOURCE", "up"), scratch);
            } catch (IOException e) {
                System.out.println(action + " of an empty image fails, as expected: " + e.getMessage());
            }
        }
        var table = MountTable.current();
        for (var mount : table.at("/proc")) {
            var store = RecordStore.of(scratch, "", "warm", "up");
            store.write(new MountRecord("warm", "/proc", false, Optional.of(Disk.of(image, mount.device())),
                    false, Optional.empty()).mounted(mount, table, false));
            BlockDevices.related(Set.of(DeviceNumber.of((long) Files.getAttribute(image, "unix:dev"))));
            if (table.visible(mount)) {
                new MonitorAction(new MountSpec("proc", "/proc", "proc", new MountOptions("ro")), store).run();
            }
        }
        StorageCalls.openExclusively(image);
    }
}
