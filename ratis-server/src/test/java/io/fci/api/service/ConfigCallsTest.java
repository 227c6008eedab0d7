package io.fci.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.api.StartFailed;
import io.fci.api.TestNode;
import io.fci.core.Simulate;
import io.fci.core.state.NodeName;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.Explanation;
import io.fci.v1.GroupServiceGrpc;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConfigCallsTest {
    @Test
    @Tag("thorough")
    void aPlanBeyondItsSizeLimitListsEveryGroupWithoutDetails() throws StartFailed {
        try (var node = new TestNode()) {
            for (int i = 0; i < 3; i++) {
                GroupServiceGrpc.newBlockingStub(node.channel)
                        .createGroup(
                                CreateGroupRequest.newBuilder().setGroup(TestNode.instance("g" + i, 50 + i)).build());
            }
            var simulated = Simulate.of(node.journal.state(),
                    List.of(new Simulate.Incident.NodeLost(new NodeName("n2")),
                            new Simulate.Incident.NodeLost(new NodeName("n3"))));
            var plan = ConfigCalls.plan(simulated, 1);
            assertThat(plan.getMovesList()).map(move -> move.getReason().contains("details omitted"))
                    .containsExactly(false, true, true);
            var blocked = plan.getBlockedList();
            assertThat(blocked).map(Explanation::getName).containsExactly("groups/g0", "groups/g1", "groups/g2");
            assertThat(blocked).map(Explanation::getCandidatesCount).containsExactly(0, 0, 0);
            assertThat(blocked.getLast().getHeadline()).contains("details omitted");
            assertThat(ConfigCalls.plan(simulated, 100_000).getBlockedList()).map(Explanation::getCandidatesCount)
                    .containsExactly(3, 3, 3);
        }
    }
}
