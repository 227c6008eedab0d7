package io.fci.network.arp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The interfaces of the machine that runs it, and others that the kernel could have.
class HardwareTest {
    private static final String SILENT = "02:00:00:00:00:07";

    @TempDir
    Path kernel;

    @BeforeEach
    void has() throws Exception {
        for (var each : NetworkInterface.networkInterfaces().toList()) {
            has(each.getName(), Integer.toString(each.getIndex()), "00:00:00:00:00:00");
        }
        has("silent", "777", SILENT);
        has("ib0", "778", "00:00:00:00:00:00:00:00:00:00:00:00:00:00:00:00:00:00:00:01");
    }

    private void has(String name, String index, String address) throws Exception {
        var directory = Files.createDirectories(kernel.resolve(name));
        Files.writeString(directory.resolve("ifindex"), index + "\n");
        Files.writeString(directory.resolve("address"), address + "\n");
    }

    @Test
    void anInterfaceWithoutAnyAddressIsOneOfThisMachine() {
        assertThat(Hardware.ofThisMachine(kernel).all()).contains(SILENT).allMatch(it -> it.length() == SILENT.length())
                .doesNotContain("00:00:00:00:00:00");
    }

    @Test
    void theInterfacesOfAnotherNetworkNamespaceAreNotItsOwn() throws Exception {
        Files.writeString(kernel.resolve("lo").resolve("ifindex"), "999\n");
        assertThat(Hardware.ofThisMachine(kernel).all()).doesNotContain(SILENT);
        assertThat(Hardware.ofThisMachine(kernel.resolve("nowhere")).all()).doesNotContain(SILENT);
    }
}
