package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.placement.CompetingGroups;
import io.fci.core.placement.ProbeResults;
import io.fci.core.preflight.LateStarts;
import io.fci.core.preflight.ProbeSchedule;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.Takeover;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A group goes from node a to node b, while a stray resource may run on node c.
class TakeoverProbesTest extends ProbeFixture {
    private static final GroupName GROUP = new GroupName("g");
    private static final NodeName C = new NodeName("c");
    private static final ResourceKind PROCESS = process("/srv/start");
    private static final List<ProbeFinding> UNKNOWN = List
            .of(new ProbeFinding(RESOURCE, ProbeFinding.Kind.UNKNOWN, "timed out"));

    @Test
    void aFailoverWaitsForTheThirdNode() {
        start(PROCESS);
        loseOwner();
        assertStartWaitsFor(C);
        report(GROUP, C, List.of());
        assertStartWaitsFor();
    }

    @Test
    void level4DoesNotWait() {
        state = state.atLevel(4);
        start(PROCESS);
        loseOwner();
        assertStartWaitsFor();
    }

    @Test
    void aStrayProcessThatIsReportedAfterTheAssignmentBlocksTheStart() {
        start(PROCESS);
        loseOwner();
        report(GROUP, C, ACTIVE);
        assertThat(group().probes().startHeld()).isTrue();
        assertThat(ProbeResults.obstacle(state, group())).isPresent();
    }

    @Test
    void aFindingNamesTheProcessThatRunsNowWithoutAnotherEvent() {
        start(PROCESS);
        report(GROUP, C, stray(10));
        var schedule = new ProbeSchedule(C);
        var round = schedule.onDemand(state, GROUP).orElseThrow();
        assertThat(schedule.report(state, round, stray(11), Sorted.empty(), Sorted.empty())).isEmpty();
        assertThat(schedule.report(state, round, stray(12), Sorted.empty(), Sorted.empty())).isEmpty();

        var report = schedule.report(state, round, stray(12), Sorted.empty(), Sorted.empty()).orElseThrow();
        var applied = Entries.apply(state, now, report);

        assertThat(applied.state().groups().get(GROUP).probes().findingsOf(C)).isEqualTo(stray(12));
        assertThat(applied.events()).isEmpty();
    }

    private static List<ProbeFinding> stray(int pid) {
        return List.of(new ProbeFinding(RESOURCE, ProbeFinding.Kind.ACTIVE, "runs process " + pid));
    }

    @Test
    void aGroupWithAProbeProgramAlsoWaitsForItsNewOwner() {
        start(AGENT);
        loseOwner();
        assertStartWaitsFor(B, C);
    }

    @Test
    void aSingleStandbyNeitherReportsAheadNorWaits() {
        start(PROCESS, Takeover.LEASE, List.of(A, B));
        assertThat(probeAhead(B)).isEmpty();
        loseOwner();
        assertStartWaitsFor();
    }

    @Test
    void aNodeThatDoesNotReportIsNotAwaited() {
        start(PROCESS);
        apply(new Command.ReportGuard(C, state.nodes().get(C).guard().orElseThrow().guardUuid(),
                Optional.of("no heartbeat")));
        apply(new Command.NodeLost(A, incarnation(A), new Evidence.Dead("stopped")));
        assertStartWaitsFor();
    }

    @Test
    void aProbeThatBeginsToFailInATakeoverIsReportedAndBlocksNothing() {
        start(AGENT);
        loseOwner();
        report(GROUP, B, UNKNOWN);
        report(GROUP, C, UNKNOWN);
        assertStartWaitsFor();
        assertThat(ProbeResults.all(state, group())).extracting(report -> report.finding().kind())
                .containsExactly(ProbeFinding.Kind.PROBE_FAILED, ProbeFinding.Kind.PROBE_FAILED);
    }

    @Test
    void aTakeoverDoesNotWaitForAProbeThatFailsAlready() {
        start(PROCESS);
        report(GROUP, C, UNKNOWN);
        loseOwner();
        assertStartWaitsFor();
    }

    @Test
    void aTakeoverDoesNotWeakenTheRequestAfterABoot() {
        start(AGENT);
        boot(C, "c-guard");
        loseOwner();
        report(GROUP, C, UNKNOWN);
        assertThat(ProbeResults.blocking(state, group())).hasSize(1);
    }

    @Test
    void aStartContinuesWhenAnotherMachineEndsTheLifeOfTheAwaitedNode() {
        start(PROCESS);
        var other = new GroupName("other");
        apply(new Command.CreateGroup(other, new GroupSpec(List.of(C), List.of(), GroupSpec.FailoverPolicy.DEFAULT,
                group().spec().resources(), "", Takeover.MANUAL), Sorted.empty(), Group.Desired.ONLINE));
        loseOwner();
        apply(new Command.GuardUp(C, "new-guard", incarnation(C), "lan", List.of(), List.of(), true, Optional.empty(),
                0, true));
        assertThat(state.nodes().get(C).isUp()).isFalse();
        assertStartWaitsFor();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aSecondTakeoverDoesNotMakeARecheckStrict(boolean answered) {
        start(AGENT);
        loseOwner();
        if (answered) {
            report(GROUP, C, List.of());
        }
        apply(new Command.NodeLost(B, incarnation(B), new Evidence.Dead("stopped")));
        assertThat(ProbeResults.pending(state, group())).containsExactly(C);
        report(GROUP, C, UNKNOWN);
        assertThat(group().probes().startHeld()).isFalse();
    }

    @Test
    void aTakeoverDoesNotGiveTheUnitToAnOlderGroup() {
        var unit = new ResourceKind.SystemdUnit("ftpd.service");
        joinNodes(3);
        var older = new GroupName("older");
        create(older, new ResourceKind.SystemdUnit("alias.service"), Takeover.LEASE, List.of(), Group.Desired.OFFLINE);
        startGroup(unit, Takeover.LEASE, List.of());
        apply(new Command.BringOnline(older, Optional.empty(), OptionalLong.empty()));
        loseOwner();
        assertThat(CompetingGroups.of(state, group())).isNotEmpty();
        assertThat(new ProbeSchedule(C).due(state, 0)).filteredOn(round -> round.group().name().equals(GROUP))
                .singleElement().satisfies(round -> assertThat(round.competitors()).isEmpty());
    }

    @Test
    void aRestartAsksTheStandbysWhoseProbesWork() {
        start(PROCESS);
        assertThat(asked(false)).as("before the first start").isEmpty();
        assertThat(asked(true)).containsExactly(B, C);
        report(GROUP, C, UNKNOWN);
        assertThat(asked(true)).containsExactly(B);
    }

    @Test
    void aFirstStartLongAfterTheAssignmentAsksTheStandbys() {
        start(AGENT);
        loseOwner();
        now += 5_000;
        assertThat(asked(false)).isEmpty();
        now++;
        assertThat(asked(false)).containsExactly(C);
    }

    @Test
    void aFindingDuringTheRestartDelayBlocksTheStart() {
        start(PROCESS);
        tell(GROUP, new Command.Report.Failed("exit 1"));
        var spec = group().spec().resources().getFirst();
        assertThat(LateStarts.isBlocked(group(), spec, asked(true))).isFalse();
        report(GROUP, C, ACTIVE);
        assertThat(LateStarts.isBlocked(group(), spec, asked(true))).isTrue();
    }

    @Test
    void aCleanProbeDuringTheLeaseWaitLetsTheGroupStartAtOnce() {
        start(PROCESS);
        apply(probeAhead(C).orElseThrow());
        now += 500;
        loseOwner();
        assertStartWaitsFor();
        assertThat(group().probes().cleanAt()).as("for the next takeover").isEmpty();
    }

    @Test
    void theAgeOfAResultCountsFromTheStartOfItsProbe() {
        start(PROCESS);
        var delayed = probeAhead(C).orElseThrow();
        now += 501;
        apply(delayed);
        loseOwner();
        assertStartWaitsFor(C);
    }

    @Test
    void aDelayedCleanResultRemovesNoFinding() {
        start(PROCESS);
        var delayed = probeAhead(C).orElseThrow();
        report(GROUP, C, ACTIVE);
        apply(delayed);
        loseOwner();
        assertThat(group().owner()).isEmpty();
    }

    @Test
    void aDelayedCleanResultAnswersNoRequest() {
        start(PROCESS);
        var delayed = probeAhead(C).orElseThrow();
        loseOwner();
        apply(delayed);
        assertStartWaitsFor(C);
    }

    @ParameterizedTest
    @CsvSource({"MANUAL", "LEASE_AND_FENCE"})
    void aResultFromBeforeALongWaitDoesNotCount(Takeover takeover) {
        start(PROCESS, takeover, List.of());
        apply(probeAhead(C).orElseThrow());
        loseOwner();
        now += 60_000;
        apply(new Command.ConfirmDown(A, incarnation(A), ""));
        assertStartWaitsFor(C);
    }

    @ParameterizedTest
    @CsvSource({"100, false", "60000, true"})
    void aMoveWaitsForTheThirdNodeOnlyAfterASlowStop(long stopMillis, boolean waits) {
        start(PROCESS);
        move();
        assertThat(probeAhead(B)).as("on the target").isEmpty();
        apply(probeAhead(C).orElseThrow());
        now += stopMillis;
        apply(new Command.Released(A, incarnation(A), GROUP, group().owner().orElseThrow().epoch())
                .probed(group().versions().generation()));
        assertStartWaitsFor(waits ? new NodeName[]{C} : new NodeName[0]);
    }

    @Test
    void aPeriodicRoundReportsNothing() {
        start(PROCESS);
        var schedule = new ProbeSchedule(C);
        schedule.due(state, 0);
        assertThat(schedule.cleanAhead(state, schedule.due(state, 100_000).getFirst(), now)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "5, -600"})
    void theOutageOfAMoveFromACrashedOwnerBeginsWithItsLastHeartbeat(int level, long from) {
        state = state.atLevel(level);
        start(PROCESS);
        move();
        loseOwner();
        assertThat(state.operation(group().operation().orElseThrow()).orElseThrow().outage().from()).hasValue(from);
    }

    private void start(ResourceKind kind) {
        start(kind, Takeover.LEASE, List.of());
    }

    private void start(ResourceKind kind, Takeover takeover, List<NodeName> possible) {
        joinNodes(3);
        startGroup(kind, takeover, possible);
    }

    private void create(GroupName name, ResourceKind kind, Takeover takeover, List<NodeName> possible,
            Group.Desired desired) {
        apply(new Command.CreateGroup(name, new GroupSpec(possible, List.of(A, B), GroupSpec.FailoverPolicy.DEFAULT,
                List.of(new ResourceSpec(RESOURCE, List.of(), ResourcePolicy.DEFAULT, kind)), "", takeover),
                Sorted.empty(), desired));
    }

    private List<NodeName> asked(boolean again) {
        return LateStarts.standbysToAsk(state, group(), group().spec().resource(RESOURCE).orElseThrow(), again, now);
    }

    private void startGroup(ResourceKind kind, Takeover takeover, List<NodeName> possible) {
        create(GROUP, kind, takeover, possible, Group.Desired.ONLINE);
        ProbeResults.probers(state, group()).forEach(node -> report(GROUP, node, List.of()));
        tell(GROUP, new Command.Report.Online());
    }

    /// The report of a standby that has noticed the owner's silence, and has found nothing.
    private Optional<Command.ReportProbes> probeAhead(NodeName node) {
        var schedule = new ProbeSchedule(node);
        var rounds = schedule.due(state, 0);
        schedule.overdue(state, A);
        return schedule.cleanAhead(state, (rounds.isEmpty() ? schedule.due(state, 0) : rounds).getFirst(), now);
    }

    private void move() {
        apply(new Command.MoveGroup(GROUP, Optional.of(B), Optional.empty(), OptionalLong.empty(), false));
    }

    private void loseOwner() {
        apply(new Command.NodeLost(A, incarnation(A),
                new Evidence.Attests(new TreeMap<>(Map.of(B, incarnation(B), C, incarnation(C))), 600)));
    }

    private void assertStartWaitsFor(NodeName... nodes) {
        assertThat(group().owner().orElseThrow().node()).isEqualTo(B);
        assertThat(group().probes().startHeld()).isEqualTo(nodes.length > 0);
        assertThat(ProbeResults.pending(state, group())).containsExactly(nodes);
    }

    private Group group() {
        return state.groups().get(GROUP);
    }
}
