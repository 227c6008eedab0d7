package io.fci.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.Networks;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterfacesTest {
    private static final InetAddress SELF = InetAddress.ofLiteral("10.77.0.11");

    @Test
    void everyNetworkIsOneThatTheLogUnderstands() {
        assertThat(Interfaces.networks(false)).allMatch(Networks::isNetwork)
                .noneMatch(network -> network.startsWith("127.") || network.startsWith("fe80"));
    }

    @Test
    void loopbackCountsForADemonstrationOnly() {
        assertThat(Interfaces.networks(true)).allMatch(Networks::isNetwork)
                .anyMatch(network -> Networks.contains(network, "127.0.1.50"));
    }

    @Test
    void whatIsForTheNodesAmongThemselvesIsNotForGroups() {
        assertThat(Interfaces.forGroups(Interfaces.networks(true), List.of(), SELF))
                .isEqualTo(Interfaces.networks(true));
        assertThat(Interfaces.forGroups(Interfaces.networks(true), List.of("127.0.0.0/8"), SELF)).isNotEmpty()
                .noneMatch(network -> Networks.contains(network, "127.0.1.50"));
    }
}
