package io.fci.guard.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountTableTest {
    private static final String NFS = "40 1 0:50 / /srv rw - nfs4 nas:/orders rw,addr=127.0.0.9";

    @Test
    void escapesAndOptionalFieldsAreRead() throws IOException {
        var mount = Mount.parse("7 1 259:300 / /a\\040-\\040b\\134040 rw shared:1 master:2 - ext4  rw,emergency_ro");
        assertThat(mount.point()).isEqualTo("/a - b\\040");
        assertThat(mount.source()).isEmpty();
        assertThat(mount.device()).isEqualTo(DeviceNumber.of(0x11032c));
        assertThat(mount.readOnly()).isTrue();
        assertThat(Mount.parse(mount.line())).isEqualTo(mount);
    }

    @Test
    void aLargeTableIsFilteredWhileItIsRead(@TempDir Path process) throws IOException {
        var text = new StringBuilder();
        for (int id = 1; id <= 500; id++) {
            text.append(
                    id + " 1 0:" + id + " / /caf\u00e9\r" + id + " rw - overlay overlay " + "x".repeat(id * 20) + "\n");
        }
        Files.writeString(process.resolve("mountinfo"), text);
        assertThat(MountTable.of(process, mount -> mount.id() % 100 == 0).mounts()).hasSize(5)
                .isEqualTo(MountTable.parse(text.toString()).mounts().stream().filter(m -> m.id() % 100 == 0).toList());
    }

    @Test
    void aMalformedLineIsAnErrorAndNotAnAbsentMount() {
        assertThatThrownBy(() -> MountTable.parse("7 1 8:1 / /srv rw\n")).isInstanceOf(IOException.class);
    }

    @Test
    void mountsAreHiddenFromAboveAndFromOutside() throws IOException {
        var table = MountTable.parse("""
                2 1 8:2 / /db/wal rw - ext4 inner rw
                1 9 8:1 / / rw - ext4 root rw
                4 3 8:4 / /db rw - ext4 top rw
                3 1 8:3 / /db rw - ext4 outer rw
                5 1 8:5 / /db2 rw - ext4 beside rw
                """);
        assertThat(table.mounts()).filteredOn(table::visible).extracting(Mount::source)
                .containsExactly("root", "top", "beside");
    }

    @Test
    void danglingLinksAreResolvedAndLoopsRefused(@TempDir Path home) throws IOException {
        Files.createSymbolicLink(Files.createDirectory(home.resolve("a")).resolve("link"), Path.of("../new"));
        Files.createSymbolicLink(home.resolve("loop"), home.resolve("loop"));
        var table = MountTable.current();
        assertThat(table.canonical(home + "//a/./link/b c/")).isEqualTo(home.toRealPath() + "/new/b c");
        assertThatThrownBy(() -> table.canonical(home + "/loop")).hasMessageContaining("symbolic links");
    }

    @Test
    void sharesAreRecognisedInAnySpelling() throws IOException {
        for (String device : List.of("nas:/orders/", "NAS://orders", "127.0.0.9:/orders", "nas:/")) {
            assertThat(shows(device, "nfs", NFS)).as(device).isTrue();
        }
        for (String device : List.of("nas:/order", "127.0.0.8:/orders")) {
            assertThat(shows(device, "nfs", NFS)).as(device).isFalse();
        }
        assertThat(shows("\\\\NAS\\My Share\\", "smb3", "4 1 0:5 / /x rw - cifs //nas/my\\040share rw")).isTrue();
        assertThat(shows("[::1]:/a/", "nfs4", "4 1 0:5 / /x rw - nfs4 [::1]:/a rw")).isTrue();
    }

    private static boolean shows(String device, String type, String line) throws IOException {
        return MountSource.of(new MountSpec(device, "/data", type, new MountOptions(""))).shownBy(Mount.parse(line),
                "/data");
    }

    @Test
    void anotherDirectoryOfTheExportIsOtherStorage() throws IOException {
        var orders = Mount.parse(NFS);
        assertThat(orders.covers(Mount.parse("41 1 0:50 / /home rw - nfs4 nas:/home rw"))).isFalse();
        assertThat(orders.covers(Mount.parse("42 1 0:50 / /volume rw - nfs4 nas:/orders/wal rw"))).isTrue();
    }

    @Test
    void anUnmountOfNfsIsForcedUnlessThatWouldHitAnotherMount() throws IOException {
        assertThat(UnmountPass.arguments(Mount.parse(NFS), MountTable.parse(NFS))).contains("-f", "--no-canonicalize");
        assertThat(UnmountPass.arguments(Mount.parse(NFS),
                MountTable.parse(NFS + "\n41 1 0:50 / /home rw - nfs4 nas:/home rw"))).doesNotContain("-f");
    }

    @Test
    void anUnmountIsNotForcedIfThatWouldDiscardClosedFiles() throws IOException {
        for (String type : new String[]{"ceph", "lustre"}) {
            String line = "41 1 0:50 / /srv rw - " + type + " nas:/orders rw";
            assertThat(UnmountPass.arguments(Mount.parse(line), MountTable.parse(line))).doesNotContain("-f");
        }
    }

    @Test
    void aStalledDeviceGetsNoMoreTime() {
        var busy = ProgressReporter.Activity.parse("  1 0   8 0 2 0 16 0   3 0 0");
        assertThat(busy).isEqualTo(new ProgressReporter.Activity(24, 3));
        assertThat(busy.deservesTime(Duration.ZERO)).isTrue();
        assertThat(busy.deservesTime(Duration.ofSeconds(1))).isFalse();
        var idle = new ProgressReporter.Activity(24, 0);
        assertThat(idle.deservesTime(Duration.ofMinutes(1))).isTrue();
        assertThat(idle.deservesTime(Duration.ofHours(1))).isFalse();
    }
}
