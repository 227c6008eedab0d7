package io.fci.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Cluster;
import io.fci.core.ScenarioChanges;
import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.health.ClusterHealth.Verdict;
import io.fci.core.health.LocalView.Contact;
import io.fci.core.state.Conditions;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
    private static final NodeName A = new NodeName("a");
    private static final String CRASH = "report sql app failed \"exit 1\"";

    private final List<String> script = new ArrayList<>(
            List.of("nodes a b c", "up a b c", "group sql preferred a resources app", "online-all sql"));

    private State after(String... lines) {
        script.addAll(List.of(lines));
        return ScenarioChanges.of(script).getLast().after();
    }

    private static List<ProblemCode> codes(State state) {
        return ObservedHealth.of(state).problems().stream().map(Problem::code).toList();
    }

    private static State decide(State state, Command command) {
        return Cluster.rehearse(state, Proposal.of(command), state.clusterTime()).state();
    }

    @Test
    void aLostVoterIsAWarningAndAnUnplannedOutageIsCritical() {
        assertThat(ObservedHealth.of(after())).isEqualTo(new ClusterHealth(Verdict.OK, List.of(), List.of()));
        assertThat(codes(after("lost a"))).containsExactly(ProblemCode.GROUP_DOWN, ProblemCode.NODE_DOWN,
                ProblemCode.QUORUM_AT_RISK);
        assertThat(ObservedHealth.of(after("online-all sql")).problems())
                .allMatch(problem -> problem.code().severity() == ProblemCode.Severity.WARNING)
                .allMatch(problem -> problem.sinceWall() > Problem.UNKNOWN).hasSize(2);
    }

    @Test
    void aPlannedMoveIsOnlyAWarning() {
        assertThat(codes(after("move sql b"))).containsExactly(ProblemCode.GROUP_CHANGING);
    }

    @Test
    void aFailedDrainAndAMemberThatNeverJoinedAreProblems() {
        assertThat(codes(after("group pinned owners a resources app", "online-all pinned", "drain a \"disk\"",
                "leaves sql", "online-all sql"))).contains(ProblemCode.DRAIN_FAILED);
        assertThat(codes(ScenarioChanges.of(List.of("nodes a b c", "up a b")).getLast().after()))
                .containsExactly(ProblemCode.NODE_NOT_JOINED, ProblemCode.QUORUM_AT_RISK);
    }

    @Test
    void anOutageKeepsItsStartThroughEveryAttempt() {
        long first = ObservedHealth.of(after(CRASH)).problems().getFirst().sinceWall();
        assertThat(ObservedHealth.of(after("advance 1min", CRASH, "released sql")).problems().getFirst().sinceWall())
                .isEqualTo(first);
    }

    @Test
    void aCrashLoopIsAProblemUntilTheGroupIsStableOrCleared() {
        assertThat(codes(after(CRASH, "report sql app online"))).as("a single crash").isEmpty();
        var looping = after(CRASH, "released sql", "online-all sql", "advance 5min", CRASH, "report sql app online");
        assertThat(codes(looping)).containsExactly(ProblemCode.CRASH_LOOP);
        assertThat(ObservedHealth.of(looping, new Contact.Current(), 9 * 60_000).verdict()).isEqualTo(Verdict.DEGRADED);
        assertThat(ObservedHealth.of(looping, new Contact.Current(), 11 * 60_000).verdict()).isEqualTo(Verdict.OK);
        assertThat(codes(after("clear sql"))).isEmpty();
    }

    @Test
    void oneFailureDoesNotReviveACrashLoopThatHasEnded() {
        after(CRASH, "report sql app online", CRASH, "released sql", "online-all sql");
        assertThat(codes(after(CRASH, "report sql app online"))).containsExactly(ProblemCode.CRASH_LOOP);
        assertThat(codes(after("advance 11min", CRASH, "released sql", "online-all sql"))).isEmpty();
    }

    @Test
    void aStateThatMayBeOutOfDateIsNeverHealthy() {
        assertThat(ObservedHealth.of(after(), new Contact.Behind(), 0).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(ObservedHealth.of(State.EMPTY).verdict()).isEqualTo(Verdict.UNKNOWN);
        var lost = new Contact.NoQuorum(5_000, List.of(new NodeName("c"), new NodeName("b")), Optional.empty());
        var health = ObservedHealth.of(after(CRASH), lost, 0);
        assertThat(health.verdict()).isEqualTo(Verdict.NO_QUORUM);
        assertThat(health.problems().getFirst().message())
                .isEqualTo("a cannot reach a quorum (2 of 3 voters are needed): no reply from b and c");
        assertThat(health.problems().getFirst().sinceWall()).isEqualTo(ObservedHealth.WALL - 5_000);
    }

    @Test
    void anUnattendedOrSuspendedNodeNeedsAttention() {
        var state = after();
        var unattended = decide(state, new Command.ReportUnattended(A, state.nodes().get(A).life().last(),
                LossReason.LOG_DISK_FULL, ""));
        assertThat(codes(unattended)).contains(ProblemCode.NODE_UNATTENDED);
        var suspended = new LocalView(A, state.clusterTime(), ObservedHealth.WALL, new Contact.Current(),
                Optional.of(new LocalView.Suspension("no quorum", 2_000)));
        assertThat(ClusterHealth.of(ClusterHealth.Survey.of(state), suspended, _ -> true).problems())
                .extracting(Problem::message)
                .containsExactly("the lease of a is suspended, so none of its groups runs: no quorum");
    }

    @Test
    void theKindOfAWarningCountsAndItsWordingDoesNot() {
        var state = after();
        long incarnation = state.nodes().get(A).life().last();
        var legacy = List.of("group sql is online here, but b has 10.77.0.50",
                "the first network path to b has failed");
        assertThat(codes(decide(state, new Command.ReportConcerns(A, incarnation, legacy)))).isEmpty();
        var degrading = List.of(NodeWarning.Kind.ADDRESS_CONFLICT, NodeWarning.Kind.FIRST_PATH_FAILED,
                NodeWarning.Kind.SECOND_PATH_FAILED, NodeWarning.Kind.DUPLICATE_NODE,
                NodeWarning.Kind.VOLUME_NEARLY_FULL, NodeWarning.Kind.RULE_FAILED, NodeWarning.Kind.CANNOT_RESTART);
        for (var kind : NodeWarning.Kind.values()) {
            var text = List.of("any words");
            var warned = decide(state, new Command.ReportConcerns(A, incarnation, text,
                    Optional.of(Conditions.NONE.withWarnings(kind.of(text)))));
            assertThat(codes(warned)).as("%s", kind).hasSize(degrading.contains(kind) ? 1 : 0);
        }

        var older = decide(state.atLevel(3), new Command.ReportConcerns(A, incarnation, legacy));
        assertThat(codes(older)).containsExactly(ProblemCode.ADDRESS_CONFLICT, ProblemCode.NETWORK_PATH_FAILED);
        assertThat(codes(decide(older, new Command.RaiseLevel(4)))).isEqualTo(codes(older));
    }

    @Test
    void aFailedRuleShowsOnTheLeaderAtOnceAndEverywhereWhenItIsReported() {
        var state = after();
        var texts = List.of("a has rejected the command NodeLost");
        var leader = new LocalView(A, state.clusterTime(), ObservedHealth.WALL, new Contact.Current(), Optional.empty(),
                LogFaults.NONE, texts);
        var reported = decide(state, new Command.ReportConcerns(A, state.nodes().get(A).life().last(), texts,
                Optional.of(Conditions.NONE.withWarnings(NodeWarning.Kind.RULE_FAILED.of(texts)))));

        assertThat(codes(reported)).containsExactly(ProblemCode.RULE_FAILED);
        for (var seen : List.of(state, reported)) {
            assertThat(ClusterHealth.of(ClusterHealth.Survey.of(seen), leader, _ -> true).problems())
                    .extracting(Problem::code).containsExactly(ProblemCode.RULE_FAILED);
        }
        assertThat(NodeWarning.Kind.RULE_FAILED.of(texts).getFirst().atLevelOf(state.atLevel(5)).kind())
                .isEqualTo(NodeWarning.Kind.UNCLASSIFIED);
    }

    @Test
    void theManualListsEveryCodeWithItsSeverity() throws IOException {
        var manual = Files.readString(Path.of("../docs/health.md"));
        assertThat(ProblemCode.values()).allSatisfy(code -> assertThat(manual)
                .containsPattern("(?i)\\| `" + code + "` \\| " + code.severity() + " \\|"));
        assertThat(NodeWarning.Kind.values()).allSatisfy(kind -> assertThat(manual).contains("| `" + kind + "` |"));
    }
}
