package io.fci.core.replication;

import static io.fci.core.replication.ToyCluster.A;
import static io.fci.core.replication.ToyCluster.B;
import static io.fci.core.replication.ToyCluster.C;
import static io.fci.core.replication.ToyCluster.DB;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.placement.Verdicts;
import io.fci.core.state.AdoptionTerms;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.FormerData;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.wording.Wording;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A new group adopts no data that is older than what a former group has left on another host.
class AdoptionTest {
    private final ToyCluster cluster = new ToyCluster(ToyCopy.Flaw.NONE);

    private void leave(NodeName node, long offset) {
        cluster.hosts.get(node).copy.former = Optional.of(new FormerData("db", new CopyPosition(3, offset), List.of()));
    }

    private String create(boolean acceptDataLoss) {
        cluster.apply(new Command.CreateGroup(DB, ToyCluster.database(List.of(), OptionalInt.empty(), false, 0),
                Sorted.empty(), Group.Desired.ONLINE).with(new AdoptionTerms(false, acceptDataLoss, false)));
        cluster.runFor(5_000);
        return Wording.of(Verdicts.idle(cluster.state, cluster.db()));
    }

    @ParameterizedTest
    @CsvSource({"100, false, true", "99, false, false", "99, true, true"})
    void theSourceMustContainEveryOtherCopy(long offset, boolean acceptDataLoss, boolean adopts) {
        leave(A, offset);
        leave(B, 50);
        leave(C, 100);
        var headline = create(acceptDataLoss);
        assertThat(cluster.db().replication().isAdopted()).isEqualTo(adopts);
        assertThat(headline.contains("a former group has left on c;")).as(headline).isNotEqualTo(adopts);
        assertThat(cluster.db().replication().adoption().isEmpty()).isEqualTo(adopts);
    }

    @Test
    void otherDataIsNoSubstitute() {
        leave(B, 1);
        assertThat(create(false)).contains("a former group has left on b;");
    }

    @Test
    void aSilentHostHoldsUpOnlyTheDataOfAFormerGroup() {
        leave(A, 100);
        cluster.crash(C);
        assertThat(create(false)).contains("c may have newer data");
        cluster.boot(C);
        cluster.awaitComplete();
    }

    @Test
    void aSilentHostDoesNotHoldUpNewData() {
        cluster.crash(C);
        create(false);
        assertThat(cluster.owner(DB)).contains(A);
    }
}
