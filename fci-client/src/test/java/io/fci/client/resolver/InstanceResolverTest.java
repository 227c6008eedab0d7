package io.fci.client.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class InstanceResolverTest {
    @Test
    void theVirtualIpOfASimulatedClusterIsNeverUsed() throws UnknownHostException {
        var simulated = AddressOverride.SIMULATED_CLUSTER_PREFIX + "8000-000000000001";
        var real = "6f1c2f6e-0000-4000-8000-000000000001";
        var virtualIp = InetAddress.getByName("192.0.2.50");
        var loopback = InetAddress.getLoopbackAddress();

        assertThat(InstanceResolver.socketAddress(simulated, virtualIp, 9000))
                .isEqualTo(new InetSocketAddress(loopback, 0));
        assertThat(InstanceResolver.socketAddress(simulated, loopback, 9000))
                .isEqualTo(new InetSocketAddress(loopback, 9000));
        assertThat(InstanceResolver.socketAddress(real, virtualIp, 9000))
                .isEqualTo(new InetSocketAddress(virtualIp, 9000));
    }
}
