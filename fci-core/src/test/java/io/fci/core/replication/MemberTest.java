package io.fci.core.replication;

import static io.fci.core.replication.ToyCluster.A;
import static io.fci.core.replication.ToyCluster.B;
import static io.fci.core.replication.ToyCluster.C;
import static io.fci.core.replication.ToyCluster.DB;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.explain.CopyView;
import io.fci.core.explain.Explain;
import io.fci.core.health.ObservedHealth;
import io.fci.core.health.Problem;
import io.fci.core.health.ProblemCode;
import io.fci.core.placement.LocalRequirements;
import io.fci.core.placement.Placement;
import io.fci.core.placement.RollingUpdate;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyStanding;
import io.fci.core.state.Drain;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement.OnlineGroup;
import io.fci.core.state.GroupRequirement.Where;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.Replication;
import io.fci.core.state.ResourceName;
import io.fci.core.status.CopyStates;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// When a standby counts as intact or ready for reads, and when a primary with a full volume moves.
class MemberTest {
    private final ToyCluster cluster = new ToyCluster(ToyCopy.Flaw.NONE);

    private ToyCopy copy(NodeName node) {
        return cluster.hosts.get(node).copy;
    }

    private boolean isIntact(NodeName node) {
        return cluster.db().replication().copy(node).standing().isIntact();
    }

    @Test
    void aStandbyIsDroppedAfterTenSecondsAndConfirmedWhenItHasCaughtUp() {
        cluster.startDatabase(true);
        copy(B).lags = true;
        copy(A).write();
        cluster.runFor(9_000);
        assertThat(isIntact(B)).isTrue();
        cluster.runFor(2_000);
        assertThat(isIntact(B)).isFalse();
        assertThat(isIntact(C)).isTrue();
        assertThat(Placement.standby(cluster.state, cluster.db())).containsExactly(C);
        assertThat(cluster.move(B)).isInstanceOf(Outcome.Refused.class);
        copy(B).lags = false;
        cluster.runFor(500);
        assertThat(isIntact(B)).isTrue();
    }

    @Test
    void anUpdateMayNotDropTheAsynchronousPrimary() {
        cluster.startDatabase(true);
        var outcome = cluster.update(DB, ToyCluster.database(List.of(B, C), OptionalInt.empty(), true, 0));
        assertThat(((Outcome.Refused) outcome).refusal().message())
                .contains("would lose the copy with its last writes; keep one of a");
    }

    @ParameterizedTest
    @EnumSource(FinalPosition.Persistence.class)
    void staleCopiesAreListedAsStandbysOnlyIfOneWouldTakeOver(FinalPosition.Persistence persistence) {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(persistence));
        cluster.startDatabase(true);
        assertThat(Placement.standby(cluster.state, cluster.db())).containsExactly(B, C);
        List.of(B, C).forEach(node -> copy(node).lags = true);
        copy(A).write();
        cluster.runFor(11_000);
        boolean listed = !Placement.standby(cluster.state, cluster.db()).isEmpty();

        cluster.crash(A);
        cluster.runFor(15_000);

        assertThat(listed).isEqualTo(cluster.owner(DB).isPresent())
                .isEqualTo(persistence == FinalPosition.Persistence.NONE);
    }

    @Test
    void aStaleCopyIsNotShownAsOnlineAfterItsPrimaryIsLost() {
        cluster.startDatabase(true);
        List.of(B, C).forEach(node -> copy(node).lags = true);
        copy(A).write();
        cluster.runFor(11_000);
        cluster.crash(A);
        cluster.runFor(15_000);

        assertThat(cluster.owner(DB)).isEmpty();
        assertThat(CopyView.of(cluster.state, cluster.db())).extracting(CopyView::condition).containsExactly(
                CopyView.Condition.NODE_DOWN, CopyView.Condition.CATCHING_UP, CopyView.Condition.CATCHING_UP);
    }

    @Test
    void nobodyIsToldToResumeANodeThatShutsDown() {
        cluster.startDatabase(true);
        cluster.apply(Command.DrainNode.forShutdown(cluster.state, C, false));
        cluster.runFor(1_000);

        assertThat(ObservedHealth.of(cluster.state).problems()).extracting(Problem::remedy)
                .contains("start c again after its shutdown").noneMatch(remedy -> remedy.contains("fci resume"));
    }

    @Test
    void aLateReportDoesNotReplaceANewerOne() {
        var reports = new ArrayList<Command>();
        cluster.watcher = (_, entry) -> entry.proposals().stream().map(Proposal::command)
                .filter(Command.ReportCopy.class::isInstance).forEach(reports::add);
        cluster.startDatabase(true);
        var before = cluster.db().replication();

        assertThat(List.copyOf(reports)).map(cluster::apply).isNotEmpty().allMatch(Outcome.Refused.class::isInstance);
        assertThat(cluster.db().replication()).isEqualTo(before);
    }

    @Test
    void anOfferFromBeforeAPromotionDoesNotCountAfterIt() {
        cluster.startDatabase(true);
        var offers = new ArrayList<CopyReport.Offer>();
        cluster.watcher = (_, _) -> CopyStates.offer(cluster.state, cluster.db(), C)
                .filter(_ -> cluster.owner(DB).isPresent() && cluster.db().replication().isPromoted())
                .ifPresent(offers::add);

        cluster.move(B);
        cluster.runFor(5_000);

        assertThat(cluster.owner(DB)).contains(B);
        assertThat(isIntact(C)).isTrue();
        assertThat(offers).as("what a failover would use if no further report arrived").isEmpty();
    }

    @Test
    void aPrimaryThatRestartsUnderTheSameAttemptIsNotIntact() {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.AT_STOP));
        cluster.startDatabase(true);
        var last = cluster.db().replication().copy(A).report().orElseThrow();

        cluster.apply(new Command.ReportCopy(DB, A, new CopyReport(last.epoch(), last.attempt(), "restarted",
                CopyReport.Phase.STANDBY, last.dataId(), Optional.empty(), CopyReport.Details.NONE),
                Replication.Secret.NONE));

        assertThat(isIntact(A)).isFalse();
    }

    @Test
    void anIntactStandbyThatShutsDownDoesNotLetAStaleOneTakeOver() {
        cluster.startDatabase(true);
        copy(B).lags = true;
        copy(A).write();
        cluster.runFor(11_000);
        cluster.apply(Command.DrainNode.forShutdown(cluster.state, C, true));

        cluster.crash(A);
        cluster.runFor(15_000);
        assertThat(cluster.owner(DB)).isEmpty();

        cluster.boot(A);
        cluster.runFor(5_000);
        assertThat(cluster.owner(DB)).contains(A);
        assertThat(cluster.hasLostAWrite()).isFalse();
    }

    @Test
    void anEmptyCopyDoesNotBeatTheOfferOfANodeThatIsStillMarkedAsSilent() {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        cluster.startDatabase(true);
        assertThat(cluster.commits()).isTrue();
        var guard = cluster.state.nodes().get(C).guard().orElseThrow().guardUuid();
        cluster.apply(new Command.ReportGuard(C, guard, Optional.of("its guard is silent")));

        List.of(A, B).forEach(node -> copy(node).stop(false));
        cluster.runFor(15_000);
        cluster.apply(new Command.ReportGuard(C, guard, Optional.empty()));
        cluster.runFor(1_000);

        assertThat(cluster.owner(DB)).contains(C);
        assertThat(cluster.hasLostAWrite()).isFalse();
    }

    @Test
    void aPromotedCopyThatIsStillReportedAsAStandbyMustBeDemotedFirst() {
        cluster.startDatabase(true);
        cluster.watcher = (_, _) -> cluster.hosts.get(C).cutOff |= cluster.owner(DB).equals(Optional.of(C));
        cluster.move(C);
        cluster.runFor(1_000);
        var owner = cluster.db().owner().orElseThrow();
        var chosen = cluster.db().replication();
        assertThat(CopyStates.isIn(cluster.state, cluster.db(), C, CopyReport.Phase.STANDBY)).isTrue();

        cluster.apply(new Command.SetCopies(DB, C, chosen.version(), copy(C).status().position(), chosen.members(),
                false));
        cluster.apply(new Command.ReportResource(C, owner.incarnation(), DB, owner.epoch(), new ResourceName("main"), 1,
                new Command.Report.Failed("its commits wait"), 1));
        cluster.apply(new Command.Released(C, owner.incarnation(), DB, owner.epoch()));
        cluster.runFor(15_000);

        assertThat(cluster.owner(DB)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "CLONING"})
    void aCloneThatMayHaveFinishedIsAwaited(CopyReport.Phase reported) {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        cluster.startDatabase(true);
        assertThat(cluster.commits()).isTrue();
        var last = cluster.db().replication().copy(C).report().orElseThrow();
        cluster.hosts.get(C).cutOff = true;
        cluster.apply(new Command.ReportCopy(DB, C, new CopyReport(last.epoch(), last.attempt(), last.run(),
                reported, "", Optional.empty(), last.details()).following(), Replication.Secret.NONE));

        List.of(A, B).forEach(node -> copy(node).stop(false));
        cluster.runFor(15_000);
        cluster.hosts.get(C).cutOff = false;
        cluster.runFor(1_000);

        assertThat(cluster.owner(DB)).contains(C);
        assertThat(cluster.hasLostAWrite()).isFalse();
    }

    @Test
    void aDemotionWaitsLongerOnAPausedNodeWhileAStandbyIsIntact() {
        cluster.startDatabase(true);
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).needed()).isFalse();
        cluster.apply(new Command.DrainNode(A, "work", Optional.empty(), true, false, Drain.DEFAULT_PARALLEL));
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).needed()).isTrue();
        List.of(B, C).forEach(node -> copy(node).lags = true);
        copy(A).write();
        cluster.runFor(11_000);
        assertThat(cluster.owner(DB)).contains(A);
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).needed()).isFalse();
    }

    @Test
    void withoutPersistenceAPlannedDemotionWaitsLongerUnlessTheGroupGoesOffline() {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        cluster.startDatabase(true);
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).needed()).isTrue();
        var offline = cluster.db().withDesired(Group.Desired.OFFLINE);
        assertThat(CopyGoals.of(cluster.state, offline, A, CopyGoals.RoleStep.STOPPED).needed()).isFalse();
    }

    @Test
    void withoutPersistenceAFailoverDoesNotWaitLonger() {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        cluster.startDatabase(true);
        var owner = cluster.db().owner().orElseThrow();
        cluster.apply(new Command.ReportResource(A, owner.incarnation(), DB, owner.epoch(), new ResourceName("main"), 1,
                new Command.Report.Failed("its check fails"), 1));
        assertThat(cluster.db().owner().orElseThrow().intent()).isInstanceOf(Ownership.Intent.Stop.class);
        assertThat(CopyStates.isIn(cluster.state, cluster.db(), A, CopyReport.Phase.PRIMARY)).isTrue();
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).needed()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(CopyStanding.Level.class)
    void aDemotionWaitsLongerForEveryStandbyThatMayBeCloseBehind(CopyStanding.Level level) {
        cluster.startDatabase(true);
        cluster.apply(new Command.DrainNode(A, "work", Optional.empty(), true, false, Drain.DEFAULT_PARALLEL));
        var replication = cluster.db().replication();
        for (var node : List.of(B, C)) {
            var copy = replication.copy(node);
            replication = replication.with(node, copy.with(copy.standing().at(level)));
        }
        var group = cluster.db().withReplication(replication);
        assertThat(CopyGoals.of(cluster.state, group, A, CopyGoals.RoleStep.STOPPED).needed())
                .isEqualTo(level != CopyStanding.Level.BEHIND && level != CopyStanding.Level.EMPTY);
    }

    @Test
    void aDemotionAlsoWaitsLongerForARestartedMember() {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        cluster.startDatabase(true);
        List.of(B, C).forEach(node -> copy(node).lags = true);
        copy(A).write();
        List.of(B, C).forEach(node -> copy(node).stop(false));
        cluster.runFor(3_000);
        assertThat(List.of(B, C)).noneMatch(node -> cluster.db().replication().copy(node).standing().isIntact());

        cluster.apply(new Command.DrainNode(A, "work", Optional.empty(), true, false, Drain.DEFAULT_PARALLEL));
        assertThat(CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STOPPED).needed()).isTrue();
    }

    @Test
    void aPausedStandbyWithTheMostDataTakesOver() {
        cluster.startDatabase(true);
        cluster.apply(new Command.DrainNode(C, "work", Optional.empty(), true, false, Drain.DEFAULT_PARALLEL));
        copy(B).lags = true;
        assertThat(cluster.commits()).isTrue();
        assertThat(Explain.of(cluster.state, cluster.db(), cluster.now).next()).contains("unless c (closed");
        cluster.crash(A);
        cluster.runFor(1_000);
        assertThat(cluster.owner(DB)).contains(C);
        assertThat(cluster.hasLostAWrite()).isFalse();
    }

    @Test
    void aPrimaryWithoutPersistenceIsNotUpdatedWhileItCannotMove() {
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        cluster.startDatabase(true);
        List.of(B, C).forEach(node -> cluster.apply(
                new Command.DrainNode(node, "work", Optional.empty(), true, false, Drain.DEFAULT_PARALLEL)));
        var run = copy(A).status().run();
        cluster.update(DB, ToyCluster.database(List.of(), OptionalInt.empty(), true, 1));
        cluster.runFor(5_000);
        assertThat(copy(A).status().run()).isEqualTo(run);
        assertThat(RollingUpdate.unfinished(cluster.state, cluster.db()).orElseThrow().progress())
                .isInstanceOf(Operation.Progress.Failed.class);
    }

    @Test
    void aFormerPrimaryIsKeptIfAStaleStandbyReplacesIt() {
        cluster.create(DB, keptApart(ToyCluster.database(List.of(), OptionalInt.empty(), true, 0), List.of()));
        cluster.awaitComplete();
        copy(A).write();
        List.of(B, C).forEach(node -> copy(node).lags = true);
        cluster.runFor(11_000);
        cluster.crash(A);
        cluster.create(new GroupName("other"), keptApart(ToyCluster.process("/bin/other"), List.of(A)));
        cluster.boot(A);
        cluster.runFor(5_000);

        assertThat(cluster.owner(DB)).contains(B);
        assertThat(cluster.db().replication().copy(A).isKept()).isTrue();
    }

    private static GroupSpec keptApart(GroupSpec spec, List<NodeName> nodes) {
        return new GroupSpec(nodes, List.of(), spec.failover(), spec.resources(), "", spec.takeover(), spec.failback(),
                new GroupSpec.Apart(List.of("key"), false), spec.priority());
    }

    @Test
    void staleStandbysWaitForAPrimaryThatFailsDuringItsShutdown() {
        cluster.startDatabase(true);
        List.of(B, C).forEach(node -> copy(node).lags = true);
        copy(A).write();
        cluster.runFor(11_000);
        var owner = cluster.db().owner().orElseThrow();
        cluster.apply(Command.DrainNode.forShutdown(cluster.state, A, true));
        cluster.apply(new Command.ReportResource(A, owner.incarnation(), DB, owner.epoch(), new ResourceName("main"), 1,
                new Command.Report.Failed("its commits wait"), 1));
        cluster.runFor(5_000);

        assertThat(cluster.owner(DB)).isEmpty();
    }

    @Test
    void aPrimaryFromASynchronousTermGetsItsStanding() {
        cluster.startDatabase(false);
        cluster.update(DB, ToyCluster.database(List.of(), OptionalInt.empty(), true, 0));
        cluster.runFor(1_000);
        assertThat(cluster.db().replication().copy(A).standing().term())
                .isEqualTo(cluster.db().replication().term().number());
    }

    @Test
    void aStandbyThatNeverOffersBlocksTheGroupOnce() {
        cluster.startDatabase(true);
        cluster.hosts.values().forEach(host -> host.copy.persistence = Optional.of(FinalPosition.Persistence.NONE));
        List.of(B, C).forEach(node -> copy(node).lags = true);
        copy(A).write();
        cluster.runFor(11_000);
        cluster.hosts.get(B).cutOff = true;
        cluster.crash(A);
        cluster.runFor(200_000);
        assertThat(cluster.events).filteredOn(event -> event.reason().equals("GROUP_BLOCKED")).hasSize(1);
        cluster.apply(new Command.AcceptDataLoss(DB, C, OptionalLong.empty()));
        cluster.runFor(3_000);
        assertThat(cluster.owner(DB)).contains(C);
        // The kept copies have nothing left after a restart.
        cluster.crash(B);
        List.of(A, B).forEach(cluster::boot);
        copy(B).lags = false;
        cluster.awaitComplete();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPrimaryWithAFullVolumeMovesOnlyIfOthersHaveRoom(boolean asynchronous) {
        cluster.startDatabase(asynchronous);
        cluster.hosts.values().forEach(host -> host.copy.volume = CopyReport.Volume.FULL);
        long epoch = cluster.db().owner().orElseThrow().epoch();
        cluster.runFor(60_000);
        assertThat(cluster.db().owner().orElseThrow().epoch()).isEqualTo(epoch);
        copy(C).volume = CopyReport.Volume.WORKS;
        if (!asynchronous) {
            cluster.runFor(60_000);
            assertThat(cluster.owner(DB)).as("one copy cannot commit alone").contains(A);
            copy(B).volume = CopyReport.Volume.WORKS;
        }
        cluster.runFor(12_000);
        assertThat(cluster.owner(DB)).contains(asynchronous ? C : B);
        assertThat(cluster.commits()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPrimaryThatCannotOpenItsFilesMovesOnlyIfOthersWork(boolean asynchronous) {
        cluster.startDatabase(asynchronous);
        cluster.hosts.values().forEach(host -> host.copy.faults.add(CopyFacts.Fault.DATA_UNREADABLE));
        copy(A).trouble = "it accepts no connection";
        long epoch = cluster.db().owner().orElseThrow().epoch();
        cluster.runFor(60_000);
        assertThat(cluster.db().owner().orElseThrow().epoch()).isEqualTo(epoch);
        assertThat(ObservedHealth.of(cluster.state).problems()).extracting(Problem::code)
                .contains(ProblemCode.WRITES_REFUSED).doesNotContain(ProblemCode.COPY_REFUSES_FCI);
        assertThat(ObservedHealth.of(cluster.state).problems()).extracting(Problem::remedy)
                .as("a rebuild of the primary would be refused").noneMatch(remedy -> remedy.contains("rebuild db a"));
        List.of(B, C).forEach(node -> copy(node).faults.clear());
        cluster.runFor(20_000);
        assertThat(cluster.owner(DB).orElseThrow()).isNotEqualTo(A);
        assertThat(cluster.commits()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbyThatAdmitsNoClientsIsExplainedAsNotReadyForReads(boolean asynchronous) {
        cluster.startDatabase(asynchronous);
        var requirement = new OnlineGroup(DB, Where.STANDBY);
        copy(B).faults.add(CopyFacts.Fault.ADMITS_NO_CLIENTS);
        cluster.runUntil("b serves no reads", () -> !LocalRequirements.passes(cluster.state, requirement, B));
        assertThat(CopyStates.isCurrentStandby(cluster.state, cluster.db(), B)).as("b still has the data").isTrue();
        assertThat(LocalRequirements.passes(cluster.state, requirement, C)).isTrue();
        assertThat(Wording.of(LocalRequirements.failure(requirement)))
                .isEqualTo("has no standby of db that is ready for reads");
    }
}
