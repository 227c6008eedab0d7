package io.fci.guard.mount;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.linux.Self;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Probes a disk that an administrator mounts by hand, in a mount namespace that ends with the test.
@Tag("thorough")
class MountProbeTest {
    /// Prints a line after each step, and waits for one before the next.
    private static final String ADMINISTRATOR = """
            truncate -s 320M image; mkfs.$0 -q image > /dev/null; mkdir elsewhere
            loop=$(losetup --find --show image); trap 'losetup --detach $loop' EXIT; ln -s $loop link
            mount link elsewhere; echo mounted; read -r _
            exec 3> elsewhere/file; umount --lazy elsewhere; echo detached; read -r _
            exec 3>&-; echo closed; read -r _
            """;

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs", "btrfs"})
    void aDiskIsActiveUntilTheKernelHasReleasedIt(String type, @TempDir Path home)
            throws IOException, InterruptedException {
        assumeTrue(Self.root() && Files.exists(Path.of("/dev/loop-control")) && Tool.find("mkfs." + type).isPresent(),
                "needs root, loop devices and mkfs." + type);
        var spec = new MountSpec(home + "/link", home + "/srv", type, new MountOptions(""));
        var shell = new ProcessBuilder("timeout", "60", "unshare", "--mount", "sh", "-ec", ADMINISTRATOR, type)
                .directory(home.toFile()).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (var next = shell.getOutputStream()) {
            assertThat(shell.inputReader().readLine()).isEqualTo("mounted");
            assertThat(MountProbe.activeMount(spec, false, MountProbe::allPids)).get().asString()
                    .contains("elsewhere in the mount namespace");
            next.write('\n');
            next.flush();
            assertThat(shell.inputReader().readLine()).isEqualTo("detached");
            assertThat(MountProbe.activeMount(spec, true, MountProbe::allPids)).get().asString()
                    .contains("lazy unmount");
            next.write('\n');
            next.flush();
            assertThat(shell.inputReader().readLine()).isEqualTo("closed");
            assertThat(MountProbe.activeMount(spec, true, MountProbe::allPids)).isEqualTo(Optional.empty());
        } finally {
            shell.waitFor(scaled(Duration.ofMinutes(1)));
        }
    }
}
