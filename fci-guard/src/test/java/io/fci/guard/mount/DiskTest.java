package io.fci.guard.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.linux.Self;
import io.fci.guard.testbed.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class DiskTest {
    @Test
    void theNumberOfALoopDeviceDoesNotIdentifyItsMount(@TempDir Path home) throws IOException, InterruptedException {
        assumeTrue(Self.root() && Files.exists(Path.of("/dev/loop-control")), "needs root and loop devices");
        var image = Files.write(home.resolve("image"), new byte[1 << 20]);
        var device = Path.of(Shell.run("losetup", "--find", "--show", image.toString()).strip());
        try {
            var disk = Disk.of(device, BlockDevices.number(device).orElseThrow());
            assertThat(disk.isAttached()).isTrue();
            assertThat(disk.carriesDirectly(Mount.parse("40 1 " + disk.number() + " / /srv rw - ext4 none rw")))
                    .isFalse();
        } finally {
            Shell.run("losetup", "--detach", device.toString());
        }
    }
}
