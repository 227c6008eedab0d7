package io.fci.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.CommandSequences;
import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequiredGroupWatchTest {
    @Test
    void watchersReceiveADependantWhenOnlyItsRequiredGroupChanges() {
        var empty = CommandSequences.allUp(3).end().atLevel(Feature.NEWEST);
        var before = create(empty, "api", List.of(new GroupRequirement.OnlineGroup(new GroupName("db"))));
        var after = create(before, "db", List.of());
        assertThat(Differences.between(before, after, List.of(), Optional.empty()))
                .map(change -> change.get().getObject().getGroup().getName())
                .containsExactly("groups/api", "groups/db");
    }

    private static State create(State state, String name, List<GroupRequirement> requires) {
        var spec = new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, List.of(), "");
        return Cluster.rehearse(state, Proposal.of(new Command.CreateGroup(new GroupName(name),
                spec.withRequires(requires), Sorted.empty(), Group.Desired.OFFLINE)), 0).state();
    }
}
