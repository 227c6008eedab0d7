package io.fci.consensus.ratis.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.config.Era;
import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.Lab;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.state.State;
import io.fci.time.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EraFoundingTest {
    @Test
    void thePlanWarnsOnANodeThatKnowsOfALaterEra(@TempDir Path data) throws IOException, CannotStart, RecoveryRefused {
        var config = Lab.withoutPeers(Lab.config("n1", new UUID(3, 4), data, new NodeConfig.Ports(1, 2, 3, 4)));
        assertThat(plan(config)).noneMatch(line -> line.startsWith("Warning"));

        Files.writeString(Era.supersededFile(data), config.peerId() + "\n");
        assertThat(plan(config)).anyMatch(line -> line.startsWith("Warning: The cluster was recovered without"));
    }

    private static List<String> plan(NodeConfig config) throws IOException, CannotStart, RecoveryRefused {
        var init = new Command.ClusterInit(config.clusterId().toString(),
                List.of(new Command.ClusterInit.Member(config.node(), config.addressesOf(config.node()), true)));
        var state = Cluster.apply(State.EMPTY, new Entry(0, 0, List.of(Proposal.of(init)))).state();
        var lines = new ArrayList<String>();
        new EraFounding(config, Optional.empty(), new RecoverySource(state, Optional.empty(), 0, false))
                .run(Optional.empty(), 0, true, new SystemClock(), lines::add);
        return lines;
    }
}
