package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.preflight.ProbeSchedule;
import io.fci.core.state.Feature;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Subvolumes that are added to a group that runs on node a.
class ProbeRulesTest {
    private static final GroupName SQL = new GroupName("sql");
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    private State state = State.EMPTY.atLevel(Feature.NEWEST);

    @BeforeEach
    void start() {
        apply(CommandSequences.init(2));
        for (var node : List.of(A, B)) {
            apply(new Command.GuardUp(node, node.value(), 0, "lan", List.of(), List.of(), true, Optional.empty(), 0));
            apply(new ProbeSchedule(node).registration(state).orElseThrow());
        }
        apply(new Command.CreateGroup(SQL, spec("s1", "s2", "s3", "s4"), Sorted.empty(), Group.Desired.ONLINE));
        report(A);
        report(B);
        apply(new Command.UpdateGroup(SQL, spec("s1", "s2", "s3", "s4", "s5"), Sorted.empty(), OptionalLong.empty(),
                true, false));
        assertThat(state.groups().get(SQL).probes().heldResources()).containsExactly(new ResourceName("s5"));
    }

    @Test
    void theOwnerDoesNotTakeItsOwnMountForASecondCopy() {
        assertThat(new ProbeSchedule(A).due(state, 0).getFirst().activity()).isEmpty();
        assertThat(new ProbeSchedule(B).due(state, 0).getFirst().activity()).hasSize(5);
    }

    @Test
    void otherFindingsDoNotDisplaceTheOneThatHoldsAStart() {
        report(A);
        report(B, "s1", "s2", "s3", "s4", "s5");
        assertThat(state.groups().get(SQL).probes().holds(new ResourceName("s5"))).isTrue();
    }

    private void report(NodeName node, String... active) {
        apply(new Command.ReportProbes(node, state.nodes().get(node).life().last(),
                Optional.of(new Command.ProbeResult(SQL, state.revision(), Stream.of(active)
                        .map(name -> new ProbeFinding(new ResourceName(name), ProbeFinding.Kind.ACTIVE, "has it"))
                        .toList()))));
    }

    private static GroupSpec spec(String... subvolumes) {
        return new GroupSpec(List.of(), List.of(A), GroupSpec.FailoverPolicy.DEFAULT,
                Stream.of(subvolumes).map(name -> new ResourceSpec(new ResourceName(name), List.of(),
                        ResourcePolicy.DEFAULT,
                        new FileSystem("/dev/sdb", "/srv/" + name, "btrfs", "subvol=" + name, true, false))).toList(),
                "", Takeover.MANUAL);
    }

    private void apply(Command command) {
        state = Cluster.apply(state, new Entry(0, 0, List.of(Proposal.of(command)))).state();
    }
}
