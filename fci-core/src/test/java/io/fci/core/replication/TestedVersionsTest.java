package io.fci.core.replication;

import static io.fci.core.replication.ToyCluster.A;
import static io.fci.core.replication.ToyCluster.DB;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.GroupSpec;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An adoption is told to refuse an untested server only where the group could allow one.
class TestedVersionsTest {
    @ParameterizedTest
    @CsvSource({"5, false, false", "6, false, true", "6, true, false"})
    void theGoalFollowsTheLevelAndTheDefinition(int level, boolean allowed, boolean required) {
        var cluster = new ToyCluster(ToyCopy.Flaw.NONE);
        cluster.state = cluster.state.atLevel(level);
        var kind = new Replicated(new Replicated.Postgresql("15/main", "", "", "", "postgres", 0),
                new Replicated.Policy(A, OptionalInt.empty(), 2_000, false, allowed));
        cluster.create(DB, new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT,
                List.of(new ResourceSpec(new ResourceName("main"), List.of(), ResourcePolicy.DEFAULT, kind)), ""));
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).requiresTestedVersion())
                .isEqualTo(required);
    }
}
