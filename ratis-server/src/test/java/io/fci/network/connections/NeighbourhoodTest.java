package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class NeighbourhoodTest {
    @Test
    void routersOfPolicyTablesAndMultipathRoutesAreFound() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root (network namespaces)");
        var process = new ProcessBuilder("unshare", "--net", "sh", "-ec", """
                ip link add eth1 up type veth peer name other
                ip link set other up
                ip address add 10.78.0.11/24 dev eth1
                ip address add fd78::11/64 dev eth1 nodad
                ip route add default via 10.78.0.1 table 1000
                ip route add 10.1.0.0/16 nexthop via 10.78.0.2 nexthop via 10.78.0.3
                ip route add 10.2.0.0/16 via inet6 fd78::2 dev eth1 table 1000
                ip -6 route add default via fe80::1 dev eth1 table 1000
                exec "$@"
                """, "-", ProcessHandle.current().info().command().orElseThrow(), "-cp",
                System.getProperty("java.class.path"), InNamespace.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsExactlyInAnyOrder("10.78.0.1 eth1", "10.78.0.2 eth1", "10.78.0.3 eth1",
                        "fe80:0:0:0:0:0:0:1 eth1");
    }

    static final class InNamespace {
        public static void main(String[] args) {
            var neighbours = new Neighbourhood(Path.of("/proc/net"));
            Stream.of(true, false).flatMap(ipv4 -> neighbours.allRouters(ipv4).stream())
                    .forEach(router -> System.out.println(router.address().getHostAddress() + " " + router.iface()));
        }
    }
}
