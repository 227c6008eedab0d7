package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.linux.Self;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A mounted disk, a second path to it with its own cache, and a clone that was made while it was mounted.
@Tag("thorough")
class DiskSampleTest {
    private static final String DISKS = """
            truncate -s 320M image; mkfs.$TYPE -q image > /dev/null; mkdir srv
            owner=$(losetup --find --show image); trap 'umount srv; losetup --detach $owner $same $clone' EXIT
            same=$(losetup --find --show image)
            mount $owner srv; fsfreeze -f srv; fsfreeze -u srv; sync -f srv
            cp --sparse=always image copy; clone=$(losetup --find --show copy)
            exec 3< $same; head -c 32M <&3 > /dev/null
            "$0" "$@" $owner $same $clone
            """;

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs", "btrfs"})
    void aMarkIsVisibleOnTheSameDiskButNotOnItsClone(String type) throws IOException, InterruptedException {
        assumeTrue(Self.root() && Files.exists(Path.of("/dev/loop-control")) && Tool.find("mkfs." + type).isPresent(),
                "needs root, loop devices and mkfs." + type);
        var shell = new ProcessBuilder("timeout", "120", "unshare", "--mount", "sh", "-ec",
                "TYPE=" + type + "\n" + DISKS,
                System.getProperty("java.home") + "/bin/java", "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), DiskSampleTest.class.getName())
                .directory(home.toFile()).redirectErrorStream(true).start();
        var output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
    }

    static void main(String[] devices) throws IOException {
        long offset = DiskSample.mark(new MountSpec(devices[0], "/srv", "auto", new MountOptions("")));
        var owner = read(devices[0], "auto", offset, false).orElseThrow();
        assertThat(owner.writable()).isTrue();
        assertThat(read(devices[1], "auto", offset, true).orElseThrow().digest()).isEqualTo(owner.digest());
        assertThat(read(devices[2], "auto", offset, true).orElseThrow().digest()).isNotEqualTo(owner.digest());
        assertThat(read(devices[2], "auto", offset, false)).as("not mounted").isEmpty();
        assertThat(read(devices[0], "gfs2", offset, true)).as("a cluster file system").isEmpty();
    }

    private static Optional<DiskSample> read(String device, String type, long offset, boolean evenIfUnused)
            throws IOException {
        return DiskSample.of(device, "/srv", type, "", offset, evenIfUnused, List::of);
    }
}
