package io.fci.cluster.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.FakeJournal;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Fencing.Device;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Three nodes that are up, as n2 sees them.
final class Members {
    static final NodeName N1 = new NodeName("n1");
    static final NodeName N2 = new NodeName("n2");
    static final NodeName N3 = new NodeName("n3");

    final FakeJournal journal = new FakeJournal(N2);
    /// Devices that were found to be on while they were used.
    final List<Device> seenOn = new CopyOnWriteArrayList<>();

    Members() {
        var members = List.of(N1, N2, N3).stream()
                .map(n -> new Command.ClusterInit.Member(n, new Node.Addresses(n + ":1", n + ":2", "[fd00::" + n.value()
                        .substring(1) + "]:3"), true))
                .toList();
        decide(new Command.ClusterInit("test", members));
        List.of(N1, N2, N3).forEach(this::begin);
    }

    void decide(Command command) {
        assertThat(journal.decide(Proposal.of(command))).isInstanceOf(Outcome.Accepted.class);
    }

    void begin(NodeName node) {
        decide(new Command.GuardUp(node, "guard-" + node, node(node).life().last(), "lan", List.of(), List.of()));
    }

    Node node(NodeName name) {
        return journal.state().node(name).orElseThrow();
    }

    void configure(Device... devices) {
        decide(new Command.ConfigureFencing(N1, List.of(devices), OptionalLong.empty()));
    }

    void tested(Device device, Optional<String> failure) {
        decide(new Command.FenceTested(N1, node(N1).fencing().generation(), device.id(), N2, failure));
    }

    void lose(NodeName lost) {
        var attests = new TreeMap<NodeName, Long>();
        var others = new ArrayList<>(List.of(N1, N2, N3));
        others.remove(lost);
        others.forEach(n -> attests.put(n, node(n).guard().orElseThrow().incarnation()));
        decide(new Command.NodeLost(lost, node(lost).life().last(), new Evidence.Attests(attests, 400)));
    }

    FencedMachine n1() {
        return FencedMachine.of(journal, N1, seenOn::add);
    }
}
