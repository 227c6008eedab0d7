package io.fci.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.FailoverInstance;
import io.fci.v1.GroupSpec;
import io.fci.v1.Requirement;
import io.fci.v1.Route;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// The options of `fci create` for requirements and routes.
class RequirementOptionsTest {
    private static GroupSpec parse(String... arguments) {
        var requirements = new RequirementOptions();
        var reach = new ReachOptions();
        new CommandLine(requirements).addMixin("reach", reach).parseArgs(arguments);
        var instance = FailoverInstance.named("web");
        requirements.addTo(instance);
        reach.addTo(instance);
        return instance.toGroup().getSpec();
    }

    @Test
    void settingsApplyToEveryCheckButNotToAStartOrder() {
        var all = parse("--requires=https:443/up", "--requires=exec:/bin/test -e 'a b'", "--requires=gateway:fd00::1",
                "--requires=group:db", "--requires-strict", "--requires-failures=1", "--requires-passes=4",
                "--requires-interval=2s", "--requires-timeout=5s", "--requires-user=nobody").getPlacement()
                .getRequiresList();

        assertThat(all.get(0).getHttp().getTls()).isTrue();
        assertThat(all.get(1).getExec().getCommandList()).containsExactly("/bin/test", "-e", "a b");
        assertThat(all.get(1).getExec().getUser()).isEqualTo("nobody");
        assertThat(all.get(2).getGateway()).isEqualTo("fd00::1");
        assertThat(all.subList(0, 3)).allMatch(each -> each.getStrict() && each.getFailures() == 1
                && each.getPasses() == 4 && each.getInterval().getSeconds() == 2
                && each.getTimeout().getSeconds() == 5);
        assertThat(all.get(3)).isEqualTo(Requirement.newBuilder()
                .setGroup(Requirement.OnlineGroup.newBuilder().setName("db").setAnywhere(true)).build());
    }

    @Test
    void aRouteBelongsToTheAddressThatReachesItsGateway() {
        var addresses = parse("--ip=192.0.2.5/25", "--ip=192.0.2.200/25", "--ip=fd00::5/64", "--source",
                "--route=default via 192.0.2.129 dev eth1 metric 0 table 7 source", "--route=fd01::/64")
                .getResourcesList().stream().map(resource -> resource.getIpAddress()).toList();

        assertThat(addresses).map(address -> address.getSource()).containsExactly(true, false, true);
        assertThat(addresses).map(address -> address.getRoutesCount()).containsExactly(0, 1, 1);
        assertThat(addresses.get(1).getRoutes(0)).isEqualTo(Route.newBuilder().setDestination("default")
                .setGateway("192.0.2.129").setInterface("eth1").setMetric(0).setTable(7).setSource(true).build());
    }

    @Test
    void aPipelineNeedsAShell() {
        assertThatThrownBy(() -> parse("--requires=exec:/usr/bin/redis-cli role | grep master"))
                .hasMessageContaining("'|' needs a shell");
        assertThat(new RequirementConverter().convert("exec:/bin/sh -c 'a | b'").getExec().getCommandList())
                .containsExactly("/bin/sh", "-c", "a | b");
    }

    @Test
    void malformedAndIneffectiveOptionsAreRefused() {
        Map.of("--requires=ping:x", "is not a requirement", "--requires=link:", "is not a requirement",
                "--requires-strict", "need a check", "--requires-user=www", "needs --requires exec",
                "--source", "requires --ip", "--route=default", "requires a virtual IP",
                "--route=default via", "needs a value", "--route=default table 4294967296", "needs a number",
                "--route=default dev a dev b", "given twice", "--route=default onlink", "not part of a route")
                .forEach((option, error) -> assertThatThrownBy(() -> parse(option)).hasMessageContaining(error));
    }
}
