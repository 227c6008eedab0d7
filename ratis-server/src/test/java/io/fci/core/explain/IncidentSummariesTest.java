package io.fci.core.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.ScenarioChanges;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.explain.Incident.Kind;
import io.fci.core.explain.Incident.Outcome;
import io.fci.core.health.ObservedHealth;
import io.fci.core.health.Problem;
import io.fci.core.state.Downtime;
import io.fci.core.state.EventCode;
import io.fci.core.state.Moment;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncidentSummariesTest {
    private static final String CRASH = "report sql app failed \"exit 1\"";

    private final List<String> script = new ArrayList<>(List.of("nodes a b c", "up a b c",
            "group sql preferred a resources app", "online-all sql", "group web preferred a resources app",
            "online-all web"));

    private State after(String... lines) {
        script.addAll(List.of(lines));
        return ScenarioChanges.of(script).getLast().after();
    }

    private List<Incident> incidents(String... lines) {
        return IncidentSummaries.latest(after(lines), 100);
    }

    private Incident only(String... lines) {
        var all = incidents(lines);
        assertThat(all).hasSize(1);
        return all.getFirst();
    }

    @Test
    void routineChangesAreNoIncidents() {
        assertThat(incidents("move sql b", "released sql", "online-all sql", "offline web", "released web")).isEmpty();
    }

    @Test
    void aCrashAndItsFailoversAreOneIncident() {
        var begun = only("lost a");
        assertThat(begun.kind()).isEqualTo(Kind.NODE_LOST);
        assertThat(begun.subject()).isEqualTo("nodes/a");
        assertThat(begun.outcome()).isEqualTo(Outcome.IN_PROGRESS);
        assertThat(only("advance 1s", "online-all web").summary()).contains("not yet online: sql; back online: web");

        var ended = only("advance 2s", "online-all sql");
        assertThat(ended.id()).isEqualTo(begun.id());
        assertThat(ended.outcome()).isEqualTo(Outcome.ENDED);
        assertThat(ended.groups()).hasSize(2);
        assertThat(ended.outageMillis().orElseThrow()).isBetween(3_000L, 4_000L);
        assertThat(ended.partial()).isFalse();
        assertThat(after().events().values().stream().dropWhile(event -> !event.is(EventCode.NODE_LOST)))
                .allMatch(event -> event.incident().orElseThrow() == ended.id());
    }

    @Test
    void eachKillOfAPauseHasItsReasonAndRemedy() {
        assertThat(only("set suspend_limit 30s", "killed sql io_uring no_quorum 1s",
                "killed web limit_exceeded no_quorum 30s").summary())
                .startsWith("the lease of a expired (no quorum acknowledged its lease); killed sql because the group"
                        + " uses io_uring")
                .contains("innodb_use_native_aio=0",
                        "killed web because the suspension exceeded its limit (remedy: raise suspend_limit)");
    }

    @Test
    void aReplicatedGroupLosesOnlyItsRoleAtTheLimit() {
        assertThat(only("set suspend_limit 30s", "group db resources pg=postgresql:a ip=10.77.0.51/24<-pg", "settle db",
                "killed db limit_exceeded no_quorum 30s").summary())
                .contains("ended the primary role of db because the suspension exceeded its limit")
                .doesNotContain("killed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ended a no_quorum 1s", "ended a no_quorum 1s common", "rejoins a no_quorum 1s"})
    void theEndOfTheIncarnationNamesTheObstacles(String end) {
        assertThat(only("set suspend_limit 30s", "obstacle sql io_uring", "limit web 0s", end).summary())
                .contains("killed sql because the group uses io_uring", "innodb_use_native_aio=0",
                        "killed web because the group's suspend_limit is 0 (remedy: ")
                .containsOnlyOnce("uses io_uring");
    }

    @Test
    void aCrashIsNotBlamedOnAnObstacle() {
        assertThat(only("obstacle sql io_uring", "lost a").summary()).doesNotContain("killed", "remedy");
    }

    @Test
    void anExpiryWithoutAKnownObstacleQuotesTheNodeOnceItHasRejoined() {
        assertThat(only("set suspend_limit 30s", "ended a no_quorum 1s common").summary()).doesNotContain("reported");
        assertThat(only("rejoins a no_quorum 1s").summary()).contains("; a reported: its lease expired;");
    }

    @Test
    void laterEventsOfTheSameGroupsAreNotPartOfIt() {
        after("lost a", "online-all web", "online-all sql");
        long end = after().revision();

        assertThat(after("up a", "move sql a", "released sql", "online-all sql").events().values())
                .filteredOn(event -> event.revision() > end).isNotEmpty()
                .allMatch(event -> event.incident().isEmpty());
    }

    @Test
    void aSecondCrashDuringAFailoverIsAnotherIncident() {
        var both = incidents("lost a", "up a", "lost b");

        assertThat(both).extracting(Incident::subject).containsExactly("nodes/b", "nodes/a");
        assertThat(both.getLast().summary()).contains("met another incident before recovery");
    }

    @Test
    void theLossOfAnIdleNodeAffectsNoGroup() {
        assertThat(only("lost c").summary()).endsWith("it began no failover");
    }

    @Test
    void aDrainIncludesItsMovesAndSaysWhyItFailed() {
        var drain = only("group pinned owners a resources app", "online-all pinned", "drain a \"disk\"", "leaves sql",
                "online-all sql", "leaves web", "online-all web");

        assertThat(drain.kind()).isEqualTo(Kind.DRAIN);
        assertThat(drain.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(drain.groups()).hasSize(2);
        assertThat(drain.summary()).contains("the drain failed", "pinned");
    }

    @Test
    void aCrashLoopIsOneIncidentUntilTheGroupIsStable() {
        var loop = only(CRASH, "advance 1s", "report sql app online", "advance 1min", CRASH, "released sql",
                "advance 2s", "online-all sql");
        assertThat(loop.kind()).isEqualTo(Kind.RESOURCE_FAILED);
        assertThat(loop.summary()).contains("exit 1", "2 failures", "outage 3040 ms in total");

        assertThat(incidents("advance 6min", CRASH)).hasSize(2);
    }

    @Test
    void aGroupThatIsGivenUpFailsItsIncidentUntilItRecovers() {
        after("group pinned owners a resources app", "online-all pinned");
        var crash = CRASH.replace("sql", "pinned");
        var down = only(crash, "report pinned app online", crash);
        assertThat(down.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(down.outageMillis()).as("it still lasts").isEmpty();

        var cleared = only("advance 6min", "clear pinned", "online-all pinned");
        assertThat(cleared.outcome()).isEqualTo(Outcome.ENDED);
        assertThat(cleared.outageMillis().orElseThrow()).isGreaterThanOrEqualTo(6 * 60_000);
    }

    @Test
    void aFailedStartBeginsAnIncident() {
        var failed = only("group db owners a resources app", "report db app failed \"exit 1\"",
                "report db app failed \"exit 2\"");

        assertThat(failed.outcome()).isEqualTo(Outcome.FAILED);
        assertThat(failed.summary()).startsWith("app of db failed on a: exit 1").contains("the last", "exit 2");
        assertThat(only("advance 1min", "clear db", "online-all db").outcome()).isEqualTo(Outcome.ENDED);
    }

    @Test
    void theCauseIsTheDependencyWhicheverFailureIsReportedFirst() {
        after("group db preferred a resources disk app<-disk", "online-all db");
        var start = List.copyOf(script);
        var disk = "report db disk failed \"unmounted\"";
        var app = "report db app failed \"exit 1\"";

        assertThat(only(disk, app).summary()).startsWith("disk failed on a: unmounted");
        script.retainAll(start);
        assertThat(only(app, disk).summary()).startsWith("disk failed on a: unmounted");
    }

    @Test
    void anIncidentWhoseOperationsWereDroppedSaysSo() {
        var state = after("lost a", "online-all sql", "online-all web");
        long first = state.operations().lastKey() - 1;
        var trimmed = state.toBuilder().operations(state.operations().without(first)).build();

        assertThat(IncidentSummaries.latest(trimmed, 1)).singleElement().matches(Incident::partial);
    }

    @Test
    void theFailuresOfAReplicatedGroupAndOfItsCopiesAreOneIncident() {
        after("group db resources pg=postgresql:a ip=10.77.0.51/24<-pg", "settle db");
        assertThat(only("report db@b pg failed \"exit 1\"", "online-all db@b").outageMillis()).isEmpty();
        var down = only("report db@c pg failed \"exit 1\"", "report db@a pg failed \"exit 1\"",
                "report db pg failed \"exit 1\"", "online-all db@a");
        assertThat(down.summary()).contains("not yet online: db,", "3 failures").doesNotContain("back online",
                "outage");
        assertThat(only("advance 5s", "settle db").outageMillis().orElseThrow()).isGreaterThanOrEqualTo(5_000);
    }

    @Test
    void aDowntimeIsMeasuredOnlyIfTheQuorumWasGoneAndKeepsTheDateOfAProblem() {
        var self = new NodeName("a");
        var state = after("group own owners a resources app", "online-all own", "dead a");
        var last = state.nodes().get(self).lease().since();
        var now = new Moment(last.clusterTime() + 2_000, last.wall() + 62_000);
        assertThat(Downtime.measure(state, self, now.wall(), now)).isEmpty();
        assertThat(Downtime.measure(after("shutdown b keep"), self, now.wall(), now)).map(Downtime::millis)
                .contains(60_000L);
        assertThat(ObservedHealth.of(after("advance 1s", "boot 60 b")).problems())
                .filteredOn(problem -> problem.message().startsWith("own ")).singleElement()
                .extracting(Problem::sinceWall).isEqualTo(last.wall());
    }

    @Test
    void theIdleTimeBeforeAPowerFailureIsNoDowntime() {
        var state = after();
        var node = state.nodes().get(new NodeName("a"));
        var boot = new Command.GuardUp(node.name(), "new", node.life().last(), "lan", List.of(), List.of(), false,
                Optional.empty(), 60_000).after(Optional.of(new Downtime(state.clusterTime(), 86_400_000)));
        assertThat(
                Cluster.apply(state, new Entry(state.clusterTime() + 1, 0, List.of(Proposal.of(boot)))).state().events()
                        .values())
                .anyMatch(event -> "60000".equals(event.facts().get("cluster_down_ms")));
    }
}
