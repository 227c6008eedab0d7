package io.fci.consensus.ratis.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.guard.protocol.Profile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeartbeatLimitTest {
    private static final List<NodeName> NODES = Stream.of("a", "b", "c").map(NodeName::new).toList();
    private static final Duration LAN = Duration.ofMillis(75);

    @Test
    void aClusterOfVmNodesUsesItsOwnInterval() {
        assertThat(HeartbeatLimit.of(Profile.VM, up("vm", "vm", "vm"), NODES.get(1))).isEmpty();
    }

    @Test
    void aNodeOfAnEarlierReleaseKeepsGettingFrequentHeartbeats() {
        assertThat(HeartbeatLimit.of(Profile.VM, up("vm", "vm", "lan"), NODES.get(2))).contains(LAN);
    }

    @Test
    void aNodeThatIsDownMayReturnWithAnyProfile() {
        assertThat(HeartbeatLimit.of(Profile.VM, up("vm", "vm"), NODES.get(1))).isEmpty();
        assertThat(HeartbeatLimit.of(Profile.VM, up("vm", "vm"), NODES.get(2))).contains(LAN);
    }

    @Test
    void otherProfilesAreNotLimited() {
        assertThat(HeartbeatLimit.of(Profile.WAN, up("wan", "wan"), NODES.get(2))).isEmpty();
    }

    private static State up(String... profiles) {
        var commands = new ArrayList<Command>();
        commands.add(new Command.ClusterInit("test", NODES.stream().map(name -> new Command.ClusterInit.Member(name,
                new Node.Addresses(name + ":1", name + ":2", name + ":3"), true)).toList()));
        for (int i = 0; i < profiles.length; i++) {
            commands.add(new Command.GuardUp(NODES.get(i), "guard-" + i, 0, profiles[i], List.of(), List.of()));
        }
        return Cluster.apply(State.EMPTY, new Entry(0, 0, commands.stream().map(Proposal::of).toList())).state();
    }
}
