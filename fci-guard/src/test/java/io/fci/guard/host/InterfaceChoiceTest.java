package io.fci.guard.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.guard.host.HostAddresses.Target;
import io.fci.guard.linux.Link;
import io.fci.guard.linux.LocalAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class InterfaceChoiceTest {
    private static final InterfaceChoice MACHINE = new InterfaceChoice(
            List.of(link(1, "lo", true), link(2, "eth0", true), link(3, "eth1", false), link(4, "eth2", true)),
            List.of(local("127.0.0.1", 8, 1), local("10.77.0.11", 24, 2), local("10.0.0.11", 8, 4),
                    local("10.78.0.11", 24, 3), local("10.78.0.12", 24, 4), local("10.79.0.11", 24, 3)));

    @Test
    void anAddressGoesWhereItsNetworkIs() throws Exception {
        assertThat(of("10.77.0.50", Optional.empty())).as("the longest prefix").isEqualTo(new Target(2, "eth0"));
        assertThat(of("10.1.0.50", Optional.empty())).isEqualTo(new Target(4, "eth2"));
        assertThat(of("10.78.0.50", Optional.empty())).as("eth1 is down").isEqualTo(new Target(4, "eth2"));
        assertThatThrownBy(() -> of("10.79.0.50", Optional.empty())).hasMessage("interface eth1 is down");
        assertThatThrownBy(() -> of("192.168.1.5", Optional.empty()))
                .hasMessage(
                        "no interface of this node is in the network of 192.168.1.5/24 (interfaces: eth0 10.77.0.11/24, "
                                + "eth2 10.0.0.11/8, eth1 10.78.0.11/24, eth2 10.78.0.12/24, eth1 10.79.0.11/24)");
    }

    @Test
    void anAddressGoesWhereItIsTold() throws Exception {
        assertThat(of("10.77.0.50", Optional.of("eth2"))).isEqualTo(new Target(4, "eth2"));
        assertThat(of("10.77.0.50", Optional.of("10.78.0.0/24"))).isEqualTo(new Target(4, "eth2"));
        assertThat(of("192.168.1.5", Optional.of("eth0"))).as("its neighbours are on the link all the same")
                .isEqualTo(new Target(2, "eth0", OptionalInt.of(24)));
        assertThatThrownBy(() -> of("10.77.0.50", Optional.of("eth1"))).hasMessage("interface eth1 is down");
        assertThatThrownBy(() -> of("10.77.0.50", Optional.of("eth9")))
                .hasMessage("this node has no interface 'eth9' (interfaces: lo, eth0, eth1, eth2)");
        assertThatThrownBy(() -> of("10.77.0.50", Optional.of("10.78.0.0/16")))
                .hasMessage("this node has no interface in network 10.78.0.0/16");
    }

    private static Target of(String address, Optional<String> wanted) throws RefusedException {
        return MACHINE.of(InetAddress.ofLiteral(address), 24, wanted);
    }

    private static Link link(int index, String name, boolean up) {
        return new Link(index, name, List.of(), new byte[6], up, true, index > 1);
    }

    private static LocalAddress local(String address, int prefix, int link) {
        return new LocalAddress(InetAddress.ofLiteral(address), prefix, link, false);
    }
}
