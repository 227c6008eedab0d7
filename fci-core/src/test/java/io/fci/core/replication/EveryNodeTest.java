package io.fci.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.explain.CopyView;
import io.fci.core.explain.GroupFailure;
import io.fci.core.health.ObservedHealth;
import io.fci.core.health.ProblemCode;
import io.fci.core.placement.RequirementResults;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.status.GroupStates;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A service on every node, and a group that follows one of its copies.
class EveryNodeTest {
    private static final GroupName PROXY = new GroupName("proxy");
    private static final GroupName FRONT = new GroupName("front");

    private final ToyCluster cluster = new ToyCluster(ToyCopy.Flaw.NONE);

    @BeforeEach
    void start() {
        cluster.create(PROXY, ToyCluster.process("/bin/v1").withEveryNode(true));
        cluster.create(FRONT, ToyCluster.process("/bin/front")
                .withRequires(List.of(new GroupRequirement.OnlineGroup(PROXY, GroupRequirement.Where.SAME_NODE))));
        cluster.runFor(5_000);
        assertThat(cluster.isComplete(PROXY)).isTrue();
        assertThat(ObservedHealth.of(cluster.state).problems()).isEmpty();
    }

    private List<String> programs() {
        return ChildGroups.of(cluster.state, cluster.state.group(PROXY).orElseThrow()).stream()
                .map(child -> ((ResourceKind.Process) child.spec().resources().getFirst().kind()).command().getFirst())
                .toList();
    }

    private void requireFrontToHaveACopy() {
        cluster.watcher = (_, _) -> cluster.owner(FRONT)
                .ifPresent(node -> assertThat(RequirementResults.isOnline(cluster.state, PROXY.on(node))).isTrue());
    }

    @Test
    void anUpdateGoesNodeByNodeAndMovesTheDependantFirst() {
        requireFrontToHaveACopy();
        cluster.update(PROXY, ToyCluster.process("/bin/v2").withEveryNode(true));
        assertThat(programs()).containsOnlyOnce("/bin/v2");
        cluster.runFor(20_000);
        assertThat(programs()).containsOnly("/bin/v2");
        assertThat(cluster.state.operations().anyRuns()).isFalse();
    }

    @Test
    void copiesWhoseGuardsDoNotRespondAreUnknownAndNotFailed() {
        long online = cluster.state.events().lastEntry().getValue().wallMillis();
        cluster.state.nodes().values().forEach(node -> cluster.apply(new Command.ReportGuard(node.name(),
                node.guard().orElseThrow().guardUuid(), Optional.of("its guard has not responded for 1 s"))));

        var proxy = cluster.state.group(PROXY).orElseThrow();
        assertThat(CopyView.of(cluster.state, proxy)).extracting(CopyView::condition)
                .containsOnly(CopyView.Condition.UNKNOWN);
        var failure = GroupFailure.of(cluster.state, proxy, GroupStates.shown(cluster.state, proxy)).orElseThrow();
        assertThat(failure.reason()).isEqualTo(GroupFailure.Reason.OWNER_QUIET);
        assertThat(failure.message()).startsWith(
                "it is not known to run on any node: a is in an unknown state (its guard has not responded for 1 s);");
        assertThat(ObservedHealth.of(cluster.state).problems()).filteredOn(each -> each.message().startsWith("proxy "))
                .singleElement().matches(each -> each.sinceWall() > online);
    }

    @ParameterizedTest
    @CsvSource({"nas:/media, '', safe_without_fencing", "//nas/media, 'ro,rw', safe_without_fencing",
            "/dev/sdb, '', mount the device with the option ro"})
    void theRefusalOfWritableStorageGivesAdviceThatWorks(String device, String options, String advice) {
        assertThat(mount(new FileSystem(device, "/srv", "auto", options, false, false)).toString()).contains(advice)
                .doesNotContain("TAKEOVER");
        boolean share = !device.startsWith("/dev/");
        assertThat(mount(new FileSystem(device, "/srv", "auto", share ? options : "ro", false, share)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    private Outcome mount(FileSystem system) {
        var spec = ToyCluster.process("/bin/v1").withEveryNode(true).withResources(
                List.of(new ResourceSpec(new ResourceName("media"), List.of(), ResourcePolicy.DEFAULT, system)));
        return cluster
                .apply(new Command.CreateGroup(new GroupName("media"), spec, Sorted.empty(), Group.Desired.ONLINE));
    }

    @Test
    void anUpdateHaltsAtItsFirstFailureAndCanBeUndone() {
        cluster.hosts.values().forEach(host -> host.broken.add("/bin/v2"));
        cluster.update(PROXY, ToyCluster.process("/bin/v2").withEveryNode(true));
        cluster.runFor(60_000);
        assertThat(programs()).containsOnlyOnce("/bin/v2");
        assertThat(ObservedHealth.of(cluster.state).problems())
                .anyMatch(problem -> problem.code() == ProblemCode.COPY_INCOMPLETE);
        cluster.update(PROXY, ToyCluster.process("/bin/v1").withEveryNode(true));
        cluster.runFor(20_000);
        assertThat(cluster.isComplete(PROXY)).isTrue();
    }

    @Test
    void theCorrectionOfAFailedCopyWaitsForNoProbe() {
        cluster.state.nodes().values().forEach(
                node -> cluster.apply(new Command.ReportProbes(node.name(), node.life().last(), Optional.empty())));
        cluster.hosts.values().forEach(host -> host.broken.add("/bin/v1"));
        cluster.runFor(5_000);
        cluster.update(PROXY, ToyCluster.process("/bin/v2").withEveryNode(true));
        assertThat(programs()).contains("/bin/v2");
        assertThat(ChildGroups.of(cluster.state, cluster.state.group(PROXY).orElseThrow()))
                .noneMatch(child -> child.probes().holdsAny());
    }

    @Test
    void aDrainMovesTheDependantBeforeItStopsTheCopy() {
        requireFrontToHaveACopy();
        var node = cluster.owner(FRONT).orElseThrow();
        cluster.drain(node);
        cluster.runFor(2_000);
        assertThat(cluster.state.groups().countOwnedBy(node)).isZero();
        cluster.apply(new Command.ResumeNode(node, Command.ResumeNode.Back.STAY));
        cluster.runUntil("the copy is back", () -> cluster.isComplete(PROXY));
    }

    @Test
    void theDependantLeavesAFailedCopy() {
        var node = cluster.owner(FRONT).orElseThrow();
        cluster.hosts.get(node).broken.add("/bin/v1");
        cluster.runFor(2_000);
        assertThat(cluster.owner(FRONT).orElseThrow()).isNotEqualTo(node);
    }

    @Test
    void aCopyCannotBeChangedOnItsOwn() {
        var child = PROXY.on(ToyCluster.A);
        assertThat(List.of(new Command.DeleteGroup(child, OptionalLong.empty(), true),
                new Command.TakeOffline(child, OptionalLong.empty()),
                new Command.MoveGroup(PROXY, Optional.empty(), Optional.empty(), OptionalLong.empty(), false)))
                .allMatch(command -> cluster.apply(command) instanceof Outcome.Refused);
    }
}
