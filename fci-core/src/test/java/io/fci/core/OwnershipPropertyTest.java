package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Command.ActOnResource.Act;
import io.fci.core.command.Evidence;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Foreign;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.Life;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.Ownership.Owned;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/// Never two owners, the half of it that the log keeps: epochs, incarnations, and proof before a successor.
class OwnershipPropertyTest implements GeneratedHistories {
    /// Also over deletion and re-creation under the same name.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void epochsOfAGroupOnlyGrowAndNeverRepeat(@ForAll("histories") History history) {
        var last = new TreeMap<GroupName, Owned>();
        for (var moment : history.moments()) {
            moment.after().groups().forEach((name, group) -> group.owner().ifPresent(owned -> {
                var before = last.put(name, owned);
                if (before != null && before.epoch() == owned.epoch()) {
                    assertThat(isExactly(owned, before.node(), before.incarnation(), before.epoch()))
                            .as("one epoch, two owners: %s", moment).isTrue();
                } else if (before != null) {
                    assertThat(owned.epoch()).as(moment::toString).isGreaterThan(before.epoch());
                }
            }));
        }
    }

    /// No successor while the owner may still run the group: an epoch ends only by its owner's proof of the stop or by
    /// proof that the owner's life is over.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void anEpochEndsOnlyByProof(@ForAll("histories") History history) {
        for (var moment : history.moments()) {
            moment.before().groups().forEach((name, group) -> group.owner().ifPresent(owned -> {
                boolean over = moment.after().group(name).flatMap(Group::owner)
                        .filter(now -> isExactly(now, owned.node(), owned.incarnation(), owned.epoch())).isEmpty();
                if (over) {
                    assertThat(isProof(moment.before(), moment.command(), name, owned)).as(moment::toString).isTrue();
                }
            }));
        }
    }

    private static boolean isProof(State state, Command command, GroupName group, Owned owned) {
        return switch (command) {
            case Command.ChangeSettings _,Command.OfInterruptions _,Command.RecordRefusal _ -> false;
            case Command.Released(var node, var incarnation, var of, var epoch, var stopped, var byGuard, _) ->
                of.equals(group) && isExactly(owned, node, incarnation, epoch)
                        && (owned.intent() instanceof Ownership.Intent.Stop || byGuard.isPresent());
            case Command.GuardUp c -> c.node().equals(owned.node()) && c.previousIncarnation() == owned.incarnation();
            case Command.NodeLost(var node, var incarnation, var evidence) ->
                node.equals(owned.node()) && incarnation == owned.incarnation() && switch (evidence) {
                    case Evidence.Dead _ -> true;
                    case Evidence.Fenced fenced -> TakeoverPropertyTest.isCurrent(state, node, fenced);
                    case Evidence.Attests(var acceptors, _, _) -> isMajority(state, node, acceptors);
                };
            case Command.OfCopies c -> false;
            case Command.Barrier _,Command.RecordBackup _ -> false;
            case Command.TimePassed c -> false;
            case Command.DrainNode c -> false;
            case Command.ActOnResource c -> false;
            case Command.ClearFailures c -> false;
            case Command.RenameGroup c -> false;
            case Command.RemoveNode c -> false;
            case Command.RaiseLevel c -> false;
            case Command.ChangeAccess c -> false;
            case Command.OfNotifications c -> false;
            case Command.OfMembership c -> false;
            case Command.Maintain c -> false;
            case Command.LockResource c -> false;
            case Command.ResumeNode c -> false;
            case Command.ReportGuard c -> false;
            case Command.ClusterInit c -> false;
            case Command.CreateGroup c -> false;
            case Command.UpdateGroup c -> false;
            case Command.DeleteGroup c -> false;
            case Command.BringOnline c -> false;
            case Command.TakeOffline c -> false;
            case Command.MoveGroup c -> false;
            case Command.ReportResource c -> false;
            case Command.ReportConcerns c -> false;
            case Command.ReportNetworks c -> false;
            case Command.ReportLacks c -> false;
            case Command.ReportRequirements c -> false;
            case Command.ReportProbes c -> false;
            case Command.ConfigureFencing c -> false;
            case Command.FenceNode c -> false;
            case Command.FenceFailed c -> false;
            case Command.FenceTested c -> false;
            case Command.ConfirmDown c -> false;
        };
    }

    /// Not asked of the core, which these tests judge.
    static boolean isExactly(Owned owned, NodeName node, long incarnation, long epoch) {
        return owned.node().equals(node) && owned.incarnation() == incarnation && owned.epoch() == epoch;
    }

    /// Counted another way than the core does: strictly more than half of the voters attested truly.
    static boolean isMajority(State state, NodeName lost, SortedMap<NodeName, Long> attests) {
        int voters = 0;
        int attested = 0;
        for (var node : state.nodes().values()) {
            if (node.voter()) {
                voters++;
                var said = attests.get(node.name());
                if (said != null && !node.name().equals(lost) && node.guard().isPresent()
                        && node.guard().get().incarnation() == said) {
                    attested++;
                }
            }
        }
        return 2 * attested > voters;
    }

    /// Of the lowest priority: what the cluster did not stop on request to start it elsewhere, it starts on request only.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void whatPersonsStartIsStartedByNobodyElse(@ForAll("histories") History history) {
        for (var moment : history.moments()) {
            moment.before().groups().forEach((name, was) -> {
                var now = moment.after().group(name).filter(g -> g.uid().equals(was.uid())).flatMap(g -> g.owner());
                boolean begun = now.isPresent() && !now.map(Owned::epoch).equals(was.owner().map(Owned::epoch));
                boolean rested = was.ownership() instanceof Ownership.Unowned
                        || was.owner().filter(o -> o.intent() instanceof Ownership.Intent.Run).isPresent();
                boolean restartedInPlace = moment.command() instanceof Command.Released released
                        && released.byGuard().isPresent() && now.map(Owned::node).equals(was.owner().map(Owned::node));
                if (begun && rested && !restartedInPlace && was.spec().priority() == 0) {
                    assertThat(moment.command()).as(moment::toString).isInstanceOfAny(Command.BringOnline.class,
                            Command.MoveGroup.class, Command.ActOnResource.class, Command.UpdateGroup.class);
                }
            });
        }
    }

    @Property(edgeCases = EdgeCasesMode.NONE)
    void anIncarnationThatIsOverNeverOwnsAnythingAgain(@ForAll("histories") History history) {
        var over = new TreeSet<String>();
        for (var moment : history.moments()) {
            moment.before().nodes().forEach((name, was) -> {
                if (!moment.after().node(name).map(Node::life).equals(Optional.of(was.life()))) {
                    over.add(name + "/" + was.life().last());
                }
            });
            moment.after().groups().values().forEach(group -> group.owner().ifPresent(owned -> assertThat(over)
                    .as(moment::toString)
                    .doesNotContain(owned.node() + "/" + owned.incarnation())));
        }
    }

    @Property(edgeCases = EdgeCasesMode.NONE)
    void onlyANodeThatIsUpAndMayRunTheGroupIsAssigned(@ForAll("histories") History history) {
        for (var moment : history.moments()) {
            moment.after().groups().forEach((name, group) -> group.owner().ifPresent(owned -> {
                if (owned.epoch() == moment.after().revision()
                        && moment.after().revision() > moment.before().revision()) {
                    var node = moment.after().nodes().get(owned.node());
                    assertThat(node.life()).isEqualTo(new Life.Up(owned.incarnation()));
                    assertThat(group.spec().mayRunOn(owned.node())).as(moment::toString).isTrue();
                    assertThat(Foreign.obstacle(node, group.spec())).isEmpty();
                }
            }));
        }
    }

    /// What people commanded is changed by people only: not by a move, a failure, a restart or the loss of a node.
    @Property(edgeCases = EdgeCasesMode.NONE)
    void onlyOperatorsChangeWhatIsWanted(@ForAll("histories") History history) {
        for (var moment : history.moments()) {
            moment.after().groups().forEach((name, group) -> moment.before().group(name)
                    .filter(was -> !name.isChild() && was.desired() != group.desired())
                    .ifPresent(was -> assertThat(switch (moment.command()) {
                        case Command.BringOnline c -> c.group().equals(name);
                        case Command.TakeOffline c -> c.group().equals(name);
                        case Command.DeleteGroup c -> c.group().equals(name);
                        case Command.Barrier c -> false;
                        case Command.RecordRefusal _,Command.RecordBackup _ -> false;
                        case Command.OfCopies c -> false;
                        case Command.TimePassed c -> false;
                        case Command.DrainNode c -> false;
                        // One resource of a group that is offline is wanted: so is the group.
                        case Command.ActOnResource c -> c.group().equals(name) && c.act() == Act.ONLINE;
                        case Command.RenameGroup c -> false;
                        case Command.RemoveNode c -> false;
                        case Command.RaiseLevel c -> false;
                        case Command.ClearFailures c -> false;
                        case Command.ChangeAccess c -> false;
                        case Command.OfNotifications c -> false;
                        case Command.OfMembership c -> false;
                        case Command.Maintain c -> false;
                        case Command.LockResource c -> false;
                        case Command.ResumeNode c -> false;
                        case Command.ClusterInit c -> false;
                        case Command.CreateGroup c -> false;
                        case Command.UpdateGroup c -> false;
                        case Command.MoveGroup c -> false;
                        case Command.GuardUp c -> false;
                        case Command.ReportGuard c -> false;
                        case Command.NodeLost c -> false;
                        case Command.Released c -> false;
                        case Command.ChangeSettings _,Command.OfInterruptions _ -> false;
                        case Command.ReportResource c -> false;
                        case Command.ReportConcerns c -> false;
                        case Command.ReportNetworks c -> false;
                        case Command.ReportLacks c -> false;
                        case Command.ReportRequirements c -> false;
                        case Command.ReportProbes c -> false;
                        case Command.ConfigureFencing c -> false;
                        case Command.FenceNode c -> false;
                        case Command.FenceFailed c -> false;
                        case Command.FenceTested c -> false;
                        case Command.ConfirmDown c -> false;
                    }).as(moment::toString).isTrue()));
            moment.after().groups().parents().forEach(parent -> assertChildrenFollow(moment, parent));
        }
    }

    /// Operators command only the parent. Copies stay online until the primary role has stopped and, in an
    /// asynchronous group, until the former primary has reported its final position.
    private static void assertChildrenFollow(History.Moment moment, Group parent) {
        boolean online = parent.desired() == Group.Desired.ONLINE || parent.owner().isPresent();
        var wanted = ChildGroups.wantedNodes(moment.after(), parent);
        boolean demoting = CopyStates.keepsLastWrites(moment.after(), parent) && CopyStates
                .undemoted(moment.after(), parent).filter(node -> moment.after().nodes().get(node).reports())
                .isPresent();
        for (var child : ChildGroups.of(moment.after(), parent)) {
            var node = ChildGroups.nodeOf(child);
            boolean stays = demoting && moment.before().group(child.name())
                    .filter(before -> before.desired() == Group.Desired.ONLINE).isPresent();
            boolean primary = parent.owner().map(Owned::node).equals(Optional.of(node));
            assertThat(child.desired() == Group.Desired.ONLINE).as(() -> child.name() + " " + moment)
                    .isEqualTo(primary || stays || (online && wanted.contains(node)));
        }
    }

    /// All properties share one log, because a log with copies is expensive.
    @Tag("thorough")
    @Property(edgeCases = EdgeCasesMode.NONE)
    void allPropertiesHoldWithCopies(@ForAll("copies") History history) {
        epochsOfAGroupOnlyGrowAndNeverRepeat(history);
        anEpochEndsOnlyByProof(history);
        whatPersonsStartIsStartedByNobodyElse(history);
        anIncarnationThatIsOverNeverOwnsAnythingAgain(history);
        onlyANodeThatIsUpAndMayRunTheGroupIsAssigned(history);
        onlyOperatorsChangeWhatIsWanted(history);
    }

    @Provide
    Arbitrary<History> copies() {
        return CommandSequences.historiesOfCopies();
    }
}
