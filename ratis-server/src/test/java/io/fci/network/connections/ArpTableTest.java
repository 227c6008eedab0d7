package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArpTableTest {
    @Test
    void whoAnsweredIsKnown(@TempDir Path net) throws Exception {
        assertThat(new ArpTable(net).machines()).isEmpty();
        Files.writeString(net.resolve("arp"), """
                IP address       HW type     Flags       HW address            Mask     Device
                10.77.0.100      0x1         0x2         02:00:00:00:00:64     *        eth0
                10.77.0.1        0x1         0x6         02:00:00:00:00:01     *        eth0
                10.77.0.99       0x1         0x0         00:00:00:00:00:00     *        eth0
                """);
        assertThat(new ArpTable(net).machines()).containsExactly(InetAddress.ofLiteral("10.77.0.100"),
                InetAddress.ofLiteral("10.77.0.1"));
    }
}
