package io.fci.cluster.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.resource.exec.Metadata;
import io.fci.resource.exec.ProgramFailed;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Fence agents as they describe themselves: which of them are believed when they say that a machine is off.
class PowerFencingTest {
    private static final String NOTHING = "";

    /// An action as an agent gives it: "on+" is done by the machine itself when it comes back, "on-" is not.
    private static String action(String given) {
        return switch (given) {
            case "on+" -> "<action name=\"on\" automatic=\"1\"/>";
            case "on-" -> "<action name=\"on\" automatic=\"0\"/>";
            case "on*" -> "<action name=\"on\" on_target=\"1\" automatic=\"1\"/>";
            default -> "<action name=\"" + given + "\" />";
        };
    }

    static Metadata metadata(String actions) throws ProgramFailed {
        return Metadata.parse("<?xml version=\"1.0\" ?><resource-agent name=\"x\"><parameters>"
                + "<parameter name=\"plug\"/></parameters><actions>"
                + Arrays.stream(actions.split(" ")).map(PowerFencingTest::action).collect(Collectors.joining())
                + "</actions></resource-agent>");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fence_apc             | on- off reboot status list list-status monitor metadata validate-all      |
            fence_ipmilan         | on- off reboot status monitor metadata manpage validate-all diag          |
            fence_xvm             | null on off reboot metadata status monitor list validate-all              |
            fence_site_switch     | on off status monitor                                                     |
            fence_kdump           | off monitor metadata validate-all                                         |
            fence_ifmib           | on+ off status list list-status monitor metadata validate-all             | only cuts
            fence_brocade         | on+ off status list list-status monitor metadata validate-all             | only cuts
            fence_compute         | on+ off status list list-status monitor metadata validate-all             | only cuts
            fence_scsi            | on* off status monitor metadata manpage validate-all                      | only cuts
            fence_mpath           | on* off status monitor metadata manpage validate-all                      | only cuts
            fence_heuristics_ping | on- off reboot monitor metadata manpage validate-all                      | cannot be asked
            fence_ovh             | on- off reboot monitor metadata manpage validate-all                      | cannot be asked
            fence_rcd_serial      | reboot monitor metadata manpage validate-all                              | cannot turn
            fence_crosslink       | on- off reboot status monitor metadata manpage validate-all               | pings
            fence_evacuate        | on- off reboot status list list-status monitor metadata validate-all      | leaves the host
            fence_sbd             | on- off reboot status list list-status monitor metadata validate-all      | a message
            fence_dummy           | on- off reboot status monitor metadata manpage validate-all               | for tests
            fence_aws_vpc_net     | on- off reboot status list list-status monitor metadata validate-all      | network
            """)
    void whoTurnsMachinesOffIsBelieved(String agent, String actions, String why) throws Exception {
        var objection = PowerFencing.objection(AgentScripts.device(agent, 1_000), metadata(actions));
        if (why == null) {
            assertThat(objection).isEmpty();
        } else {
            assertThat(objection.orElse(NOTHING)).contains(why);
        }
    }

    @ParameterizedTest
    @CsvSource({"fence_virsh, missing_as_off", "fence_azure_arm, network-fencing", "fence_azure_arm, network_fencing"})
    void aParameterThatMakesAnAgentSayOffTooEarlyIsAMistake(String agent, String parameter) throws Exception {
        var power = metadata("on- off reboot status monitor");
        // What these agents look at is whether it is given.
        assertThat(PowerFencing.objection(AgentScripts.device(agent, 1_000, parameter, "0"), power).orElse(NOTHING))
                .contains("has the parameter '" + parameter + "'", "leave it out");
        assertThat(PowerFencing.objection(AgentScripts.device(agent, 1_000, "plug", "vm1"), power)).isEmpty();
    }
}
