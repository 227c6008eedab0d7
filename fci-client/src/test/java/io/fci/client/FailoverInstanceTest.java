package io.fci.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.v1.DependencyClause;
import io.fci.v1.GroupSpec.DesiredState;
import io.fci.v1.Resource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailoverInstanceTest {
    @Test
    void withoutANameServicesDependOnAllAddressesUnlessTheySayOtherwise() {
        var spec = FailoverInstance.named("orders").address("10.77.0.50/24").address("fd77::50/64").process("/bin/a")
                .resource(Resource.newBuilder().setDependencyExpression("[ip] or [ip6]").build()).toGroup().getSpec();

        assertThat(spec.getResources(2).getDependsOnList()).extracting(c -> c.getAnyOf(0)).containsExactly("ip", "ip6");
        assertThat(spec.getResources(3).getDependsOnList()).isEmpty();
    }

    @Test
    void addressesBeyondTheDependencyLimitAreRequiredIndirectly() {
        var instance = FailoverInstance.named("orders").process("/bin/a").process("/bin/b");
        IntStream.rangeClosed(1, 66).forEach(i -> instance.address("10.77.0." + i + "/24"));
        var spec = instance.toGroup().getSpec();

        assertThat(spec.getResources(66).getDependsOnList()).extracting(c -> c.getAnyOf(0)).hasSize(64)
                .startsWith("ip-3").endsWith("ip-66");
        assertThat(spec.getResources(65).getDependsOnList()).extracting(c -> c.getAnyOf(0))
                .containsExactly("ip", "ip-2");
    }

    @Test
    void theNameDependsOnAllAddressesAndClientsDependOnTheName() {
        var group = FailoverInstance.named("orders")
                .address("10.77.0.50/24")
                .address("fd77::50/64")
                .address("10.78.0.50/24")
                .networkName("orders.fci.test")
                .process("/bin/a")
                .process("/bin/b")
                .possibleNodes(List.of("n1"))
                .toGroup();

        assertThat(group.getSpec().getResourcesList()).extracting(Resource::getId)
                .containsExactly("ip", "ip6", "ip-2", "name", "process", "process-2");
        assertThat(group.getSpec().getResources(3).getDependsOnList()).extracting(DependencyClause::getAnyOfList)
                .extracting(l -> l.get(0))
                .containsExactly("ip", "ip6", "ip-2");
        assertThat(group.getSpec().getResources(5).getDependsOn(0).getAnyOfList()).containsExactly("name");
        assertThat(group.getSpec().getDesiredState()).isEqualTo(DesiredState.DESIRED_STATE_ONLINE);
    }

    @Test
    void endpointsAreReadWithAndWithoutPortsAndBrackets() {
        assertThat(Endpoint.parse("n1")).isEqualTo(new Endpoint("n1", 7400));
        assertThat(Endpoint.parse("10.77.0.11:80")).isEqualTo(new Endpoint("10.77.0.11", 80));
        assertThat(Endpoint.parse("[fd77::11]:80")).isEqualTo(new Endpoint("fd77::11", 80));
        assertThat(Endpoint.parse("[::1]")).hasToString("[::1]:7400");
        for (var bad : List.of("", ":7400", "n1:", "n1:x", "n1:0", "n1:70000", "fd77::11", "[::1", "[::1]x")) {
            assertThat(org.assertj.core.api.Assertions.catchThrowable(() -> Endpoint.parse(bad))).as(bad)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'" + bad + "'");
        }
    }

    @Test
    void anAddressDependsOnAReplicatedResourceUnlessThatStatesItsOwnDependencies() {
        var redis = Resource.newBuilder().setId("redis").setReplicated(io.fci.v1.Replicated.getDefaultInstance());
        var usual = FailoverInstance.named("db").address("192.0.2.5/24").resource(redis.build()).toGroup();
        var stated = FailoverInstance.named("db").address("192.0.2.5/24")
                .resource(redis.setDependencyExpression("[ip]").build()).toGroup();

        assertThat(usual.getSpec().getResources(0).getDependsOn(0).getAnyOfList()).containsExactly("redis");
        assertThat(stated.getSpec().getResources(0).getDependsOnList()).isEmpty();
    }
}
