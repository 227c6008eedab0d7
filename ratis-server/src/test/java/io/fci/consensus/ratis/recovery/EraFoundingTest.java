package io.fci.consensus.ratis.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.config.ClusterEra;
import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.Lab;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.core.Cluster;
import io.fci.core.ScenarioChanges;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.command.RecoveryDecision;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeKeys;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.time.SystemClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EraFoundingTest {
    private static final RecoveryRequest DRY_RUN = new RecoveryRequest(Optional.empty(), 0, true);

    @Test
    void thePlanWarnsOnANodeThatKnowsOfALaterEra(@TempDir Path data) throws IOException, CannotStart, RecoveryRefused {
        var config = Lab.withoutPeers(Lab.config("n1", new UUID(3, 4), data, new NodeConfig.Ports(1, 2, 3, 4)));
        assertThat(plan(config)).noneMatch(line -> line.startsWith("Warning"));

        Files.writeString(ClusterEra.supersededFile(data), config.peerId() + "\n");
        assertThat(plan(config)).anyMatch(line -> line.startsWith("Warning: The cluster was recovered without"));
    }

    @Test
    void aManagedNodeBecomesTheOnlyVoterAndKeepsItsEnrolment(@TempDir Path data) throws Exception {
        var config = managed(data);
        var plan = new EraFounding(config, Optional.empty(), backup(config, 1)).planOnNewMachine(
                new RecoveryRequest(Optional.of(Set.of("n2")), 0, false), new NodeKeys("", false, ""),
                new SystemClock());

        assertThat(plan.first().voters()).containsExactly(config.node());
        assertThat(plan.first().nodes().get(config.node()).isEnrolled()).isTrue();
        assertThat(plan.description()).anyMatch(line -> line.startsWith("Must rejoin:   n2"));
        assertThat(plan.nextSteps()).singleElement().asString().contains("fci token NAME --replace");
    }

    @Test
    void thePlanNamesNoCopies(@TempDir Path data) throws Exception {
        var config = managed(data);
        var spec = ScenarioChanges.of(List.of("nodes a", "group g resources app")).getLast().after().groups().values()
                .iterator().next().spec();
        var create = new Command.CreateGroup(new GroupName("proxy"), spec.withEveryNode(true),
                Sorted.empty(), Group.Desired.ONLINE);
        var state = Cluster.apply(backup(config, 1).state(),
                new Entry(0, 0, List.of(Proposal.of(new Command.RaiseLevel(Feature.NEWEST)), Proposal.of(create))))
                .state();
        var plan = new EraFounding(config, Optional.empty(),
                new RecoverySource(SourceKind.BACKUP, state, Optional.empty(), 0))
                .planOnNewMachine(new RecoveryRequest(Optional.of(Set.of("n2")), 0, false), new NodeKeys("", false, ""),
                        new SystemClock());
        assertThat(plan.first().groups()).hasSizeGreaterThan(1);
        assertThat(plan.description()).filteredOn(line -> line.contains("proxy"))
                .containsExactly("Groups:        proxy");
    }

    @Test
    @Tag("thorough")
    void aFormerMemberThatAcceptsAConnectionAndGivesNoAnswerIsNotOff(@TempDir Path data) throws IOException {
        var config = managed(data);
        try (var silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            var founding = new EraFounding(config, Optional.empty(), backup(config, silent.getLocalPort()));
            assertThatThrownBy(() -> founding.run(DRY_RUN, new SystemClock(), new ArrayList<String>()::add))
                    .isInstanceOf(RecoveryRefused.class).hasMessageContaining("a node is running at 127.0.0.1:");
        }
    }

    @Test
    void aWitnessWithoutTheKeyOfTheCaIsNotToldToIssueTokens(@TempDir Path data) {
        var config = managed(data).asManaged(new NodeConfig.Managed(Optional.empty(), true, new TreeMap<>()));
        var enrolment = new Command.EnrolNode(config.node(), new NodeKeys("a".repeat(64), true, ""),
                self(config).addresses(), Optional.empty());
        var recovery = new RecoveryDecision(config.node(), false, List.of(self(config)), List.of(), 100, 0,
                Optional.of(enrolment));

        assertThat(RecoveryReport.nextSteps(config, recovery, backup(config, 1).state())).singleElement().asString()
                .contains("fci recover --from").doesNotContain("fci token");
    }

    private static NodeConfig managed(Path data) {
        return Lab.withoutPeers(Lab.config("n1", new UUID(3, 4), data, new NodeConfig.Ports(11, 12, 13, 14)))
                .asManaged(new NodeConfig.Managed(Optional.empty(), false, new TreeMap<>()));
    }

    private static RecoverySource backup(NodeConfig config, int apiPortOfPeer) {
        return backup(config, List.of(self(config), new Command.ClusterInit.Member(new NodeName("n2"),
                new NodeConfig.Ports(apiPortOfPeer, 2, 3, 4).at(InetAddress.getLoopbackAddress()), true)));
    }

    private static Command.ClusterInit.Member self(NodeConfig config) {
        return new Command.ClusterInit.Member(config.node(), config.addressesOf(config.node()), true);
    }

    private static RecoverySource backup(NodeConfig config, List<Command.ClusterInit.Member> members) {
        var init = new Command.ClusterInit(config.clusterId().toString(), members);
        var state = Cluster.apply(State.EMPTY, new Entry(0, 0, List.of(Proposal.of(init)))).state();
        return new RecoverySource(SourceKind.BACKUP, state, Optional.empty(), 0);
    }

    private static List<String> plan(NodeConfig config) throws IOException, CannotStart, RecoveryRefused {
        var lines = new ArrayList<String>();
        new EraFounding(config, Optional.empty(), backup(config, List.of(self(config)))).run(DRY_RUN,
                new SystemClock(), lines::add);
        return lines;
    }
}
