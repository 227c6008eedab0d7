package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.linux.Self;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two loop devices on one image have separate caches, like the nodes that share a disk.
@Tag("thorough")
class StaleDeviceCacheTest {
    /// The copy `crashed` is the disk as a power loss would leave it.
    private static final String FAILOVER = """
            mount -t tmpfs none /run; truncate -s 32M image; mkfs.ext4 -q -b 4096 image; mkdir srv
            owner=$(losetup --find --show image); trap 'losetup --detach $owner $standby' EXIT
            standby=$(losetup --find --show image)
            mount $owner srv
            exec 3< $standby; cat <&3 > /dev/null
            echo acknowledged > srv/row; sync srv/row srv
            cp image crashed; umount srv; dd if=crashed of=image bs=1M conv=notrunc status=none
            FCI_GROUP=orders FCI_RESOURCE=disk "$0" "$@" start $standby "$PWD/srv" ext4 '' repair
            grep acknowledged srv/row; umount srv; e2fsck -fn image
            """;
    private static final String FAILOVER_WITH_JOURNAL = """
            mount -t tmpfs none /run; truncate -s 32M image journal; mkdir srv
            disk=$(losetup --find --show image); trap 'losetup --detach $disk $standby' EXIT
            owner=$(losetup --find --show journal); standby=$(losetup --find --show journal)
            mke2fs -q -b 4096 -O journal_dev $owner; mkfs.ext4 -q -b 4096 -J device=$owner $disk
            mount -o journal_path=$owner $disk srv
            exec 3< $standby; cat <&3 > /dev/null
            echo acknowledged > srv/row; sync srv/row srv
            cp image crashed; cp journal crashed-journal; umount srv; losetup --detach $owner
            dd if=crashed of=image bs=1M conv=notrunc status=none
            dd if=crashed-journal of=journal bs=1M conv=notrunc status=none
            FCI_GROUP=orders FCI_RESOURCE=disk "$0" "$@" start $disk "$PWD/srv" ext4 journal_path=$standby repair
            grep acknowledged srv/row; umount srv
            """;

    @TempDir
    Path home;

    @Test
    void aFailoverIgnoresWhatTheStandbyHasCached() throws IOException, InterruptedException {
        verify(FAILOVER);
    }

    @Test
    void aFailoverIgnoresWhatTheStandbyHasCachedOfAnExternalJournal() throws IOException, InterruptedException {
        verify(FAILOVER_WITH_JOURNAL);
    }

    private void verify(String script) throws IOException, InterruptedException {
        assumeTrue(Self.root() && Files.exists(Path.of("/dev/loop-control")) && Tool.find("mkfs.ext4").isPresent(),
                "needs root, loop devices and mkfs.ext4");
        var shell = new ProcessBuilder("timeout", "120", "unshare", "--mount", "sh", "-ec", script,
                System.getProperty("java.home") + "/bin/java", "--enable-native-access=ALL-UNNAMED", "-cp",
                System.getProperty("java.class.path"), FileSystemCommand.class.getName())
                .directory(home.toFile()).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
    }
}
