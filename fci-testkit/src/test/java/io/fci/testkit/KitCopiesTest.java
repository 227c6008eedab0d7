package io.fci.testkit;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.client.CacheListener;
import io.fci.client.FailoverInstance;
import io.fci.client.FciClient;
import io.fci.client.WaitTimedOutException;
import io.fci.client.WatchEvent;
import io.fci.v1.Group;
import io.fci.v1.ObjectKind;
import io.fci.v1.Replication;
import io.fci.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
@ExtendWith(FciExtension.class)
class KitCopiesTest {
    private static final Duration WAIT = scaled(Duration.ofSeconds(30));

    private static FailoverInstance database() {
        return FailoverInstance.named("db").address("192.0.2.51/24").preferredNodes(List.of("n1", "n2", "n3"));
    }

    private static void start(FciClient fci, FailoverInstance group) {
        fci.groups().create(group.toGroup());
        fci.groups().awaitInSync(group.toGroup().getName(), WAIT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDatabaseMovesFailsOverAndReturns(boolean redis, TestCluster cluster, FciClient fci) {
        start(fci, redis
                ? database().redis(io.fci.v1.Process.newBuilder().addCommand("/usr/bin/redis-server").build(),
                        Replication.newBuilder().setDataFrom("n1").setAllowDataLoss(true).build())
                : database().postgresql("15/main", "n1"));
        fci.groups().move("db", request -> request.setNode("n2")).await(WAIT);
        assertThat(fci.groups().awaitInSync("db", WAIT).getStatus().getOwner()).isEqualTo("nodes/n2");

        cluster.crash("n2");
        assertThat(cluster.awaitOnline("db").node()).isNotEqualTo("n2");
        fci.async().groups().awaitInSync("db", 2, WAIT).join();
        assertThatThrownBy(() -> fci.groups().awaitInSync("db", Duration.ZERO))
                .isInstanceOf(WaitTimedOutException.class).hasMessageContaining("nodes/n2: node down");

        cluster.restart("n2");
        fci.groups().awaitInSync("db", WAIT);
        cluster.loseQuorum();
        cluster.restoreQuorum();
        fci.groups().awaitInSync("db", WAIT);
        fci.groups().offline("db").await(WAIT);
        fci.groups().online("db").await(WAIT);
    }

    @Test
    void aGroupWithoutACompleteCopyIsBlockedUntilItsPrimaryReturns(TestCluster cluster, FciClient fci) {
        start(fci, database().postgresql("15/main", "n1")
                .replication(Replication.newBuilder().setMinCopies(1).build()));
        cluster.pauseReplication("db", "n2");
        cluster.pauseReplication("db", "n3");

        cluster.crash("n1");
        cluster.awaitBlocked("db");

        cluster.restart("n1");
        assertThat(cluster.awaitOnline("db").node()).isEqualTo("n1");
        cluster.resumeReplication("db", "n2");
        fci.groups().awaitInSync("db", 2, WAIT);

        // The pause of n3 ends with its group.
        fci.groups().delete("db", request -> request.setForce(true)).orElseThrow().await(WAIT);
        start(fci, database().postgresql("15/main", "n1"));
    }

    @Test
    void aReadAddressLeavesAStandbyThatFallsBehind(TestCluster cluster, FciClient fci) {
        start(fci, database().postgresql("15/main", "n1"));
        fci.groups().create(FailoverInstance.named("read").address("192.0.2.52/24").requiresStandby("db").toGroup());
        var first = cluster.awaitOnline("read").node();
        assertThat(first).isNotEqualTo("n1");

        cluster.pauseReplication("db", first);

        assertThat(cluster.awaitOnline("read").node()).isNotIn("n1", first);
        assertThatThrownBy(() -> cluster.pauseReplication("db", "n1")).hasMessageContaining("no standby");
        assertThatThrownBy(() -> fci.groups().awaitInSync("read", WAIT)).hasMessageContaining("no copies");
    }

    @Test
    void aProcessBesideTheDatabaseRunsOnItsPrimary(TestCluster cluster, FciClient fci) {
        var service = new Service();
        cluster.register("db", service);
        start(fci, database().postgresql("15/main", "n1").process("/opt/stand-in"));

        cluster.crash("n1");

        var next = cluster.awaitOnline("db").node();
        assertThat(service.history).containsExactly("start n1", "stop n1", "start " + next);
    }

    @Test
    void aGroupFollowsALocalCopy(TestCluster cluster, FciClient fci) {
        start(fci, FailoverInstance.named("agent").everyNode().possibleNodes(List.of("n3")).process("/opt/agent"));

        fci.groups().create(database().requiresLocalCopy("agent").toGroup());

        assertThat(cluster.awaitOnline("db").node()).isEqualTo("n3");
    }

    @Test
    void aCopyIsWatchedOnlyByName(FciClient fci) {
        start(fci, FailoverInstance.named("agent").everyNode().process("/opt/agent"));
        var request = WatchRequest.newBuilder().addKinds(ObjectKind.OBJECT_KIND_GROUP);
        try (var all = fci.cache(request.build(), new CacheListener() {
        }); var copy = fci.watch(request.addNames("groups/agent@n2").build())) {
            assertThat(all.awaitSynced(WAIT).groups()).extracting(Group::getName).containsExactly("groups/agent");
            assertThat(copy.next(WAIT).orElseThrow()).isInstanceOfSatisfying(WatchEvent.Put.class,
                    put -> assertThat(put.object().getGroup().getStatus().getOwner()).isEqualTo("nodes/n2"));

            fci.groups().delete("agent", deletion -> deletion.setForce(true));

            assertThat(Stream.generate(() -> copy.next(WAIT).orElseThrow())
                    .anyMatch(WatchEvent.Deleted.class::isInstance)).isTrue();
        }
    }
}
