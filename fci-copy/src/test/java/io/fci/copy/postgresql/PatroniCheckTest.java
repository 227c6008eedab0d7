package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatroniCheckTest {
    @TempDir
    private Path root;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }

    private String found() throws IOException {
        return new PatroniCheck(root, Path.of("/srv/main")).find().orElse("");
    }

    @Test
    void aProcessCountsUnlessItManagesAnotherDirectory() throws IOException {
        write("proc/6/cmdline", "/usr/bin/python3\0/usr/bin/patronictl\0list\0");
        write("proc/5/cmdline", "journalctl\0-u\0patroni\0");
        assertThat(found()).isEmpty();
        write("proc/7/cmdline", "/usr/bin/python3\0/usr/bin/patroni\0/etc/p.yml\0");
        assertThat(found()).contains("process 7");
        write("etc/p.yml", "postgresql:\n  data_dir: '/srv/main/' # ours\n");
        assertThat(found()).contains("process 7");
        write("etc/p.yml", "postgresql:\n  data_dir: /srv/other\n");
        assertThat(found()).isEmpty();
    }

    @Test
    void aUnitCountsIfItWouldStart() throws IOException {
        write("lib/systemd/system/patroni@.service",
                "ConditionPathExists=/etc/%i.yml\nExecStart=/usr/bin/patroni /etc/%i.yml\n");
        write("etc/systemd/system/multi-user.target.wants/patroni@15-main.service", "");
        assertThat(found()).isEmpty();
        write("etc/15-main.yml", "  data_dir: /srv/main\n");
        assertThat(found()).contains("systemctl disable patroni@15-main.service");
        Files.createSymbolicLink(root.resolve("etc/systemd/system/patroni@15-main.service"), Path.of("/dev/null"));
        assertThat(found()).isEmpty();
    }
}
