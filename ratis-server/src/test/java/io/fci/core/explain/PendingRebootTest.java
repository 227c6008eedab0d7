package io.fci.core.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.ScenarioChanges;
import io.fci.core.health.ObservedHealth;
import io.fci.core.health.ProblemCode;
import io.fci.core.placement.DrainSafety;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRebootTest {
    private static State after(String line) {
        return ScenarioChanges.of(List.of("nodes a b c", "up a b c", "group proxy every-node resources app", line))
                .getLast().after();
    }

    @Test
    void aNodeThatHoldsTheTurnIsAProblem() {
        assertThat(ObservedHealth.of(after("drain a for-reboot")).problems())
                .anyMatch(problem -> problem.code() == ProblemCode.REBOOT_PENDING);
    }

    @Test
    void aDrainWaitsForTheOtherCopiesOfAGroupOnEveryNode() {
        var safety = new DrainSafety(after("online-all proxy@a"), new NodeName("a"));
        assertThat(safety.immovableGroups()).isEmpty();
        assertThat(safety.obstacles()).singleElement().matches(why -> why.is(MessageCode.RUNS_NOWHERE_ELSE));
    }
}
