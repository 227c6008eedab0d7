package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.codec.StateCodec;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.RecoveryDecision;
import io.fci.core.placement.Deadlines;
import io.fci.core.placement.StartOrder;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A suspended node of the former cluster can resume, so a recovered cluster must outwait its limit.
class RecoveryWaitTest {
    private static final NodeName A = new NodeName("a");
    private static final GroupName WEB = new GroupName("web");
    private static final long LONGEST_LEASE = 10_000;

    private final Stage former = new Stage();
    private State state = State.EMPTY;

    @BeforeEach
    void runAGroup() {
        play("level 4", "nodes a b c", "up a b c", "group web resources app", "online-all web");
    }

    @Test
    void aClusterThatNeverSuspendsStartsAtOnce() {
        recover(former.state());

        assertThat(state.groups().get(WEB).owner()).isPresent();
    }

    @Test
    void aServiceOutsideTheLeaseStillBlocksItsGroup() {
        play("obstacle web outside_service");
        recover(former.state());
        assertThat(state.groups().get(WEB).outsideServiceBlock()).isPresent();

        recover(state);
        assertThat(state.groups().get(WEB).outsideServiceBlock()).as("after a second recovery").isPresent();
    }

    @Test
    void groupsStartAfterTheLongestLimit() {
        play("set suspend_limit 30s", "group other resources app offline", "limit other 2min");
        recover(former.state());
        long end = state.clusterTime() + LONGEST_LEASE + 120_000;

        assertThat(state.settings()).isEqualTo(former.state().settings());
        assertThat(Deadlines.next(state)).hasValue(end);
        assertThat(Wording.of(StartOrder.awaited(state, state.groups().get(WEB)))).contains("suspended node");
        apply(end - 1, new Command.TimePassed(new TreeSet<>()));
        assertThat(state.groups().get(WEB).owner()).isEmpty();
        apply(end, new Command.TimePassed(new TreeSet<>()));
        assertThat(state.groups().get(WEB).owner()).isPresent();
    }

    @Test
    void noRequestShortensTheWait() {
        play("set suspend_limit 30s");
        recover(former.state());
        long now = state.clusterTime();

        apply(now, new Command.ChangeSettings(Sorted.with(Sorted.empty(), ClusterSetting.SUSPEND_LIMIT, 0L)));
        apply(now, new Command.BringOnline(WEB, Optional.of(A), OptionalLong.empty()));
        apply(now, new Command.MoveGroup(WEB, Optional.of(A), Optional.empty(), OptionalLong.empty(), true));
        apply(now, new Command.CreateGroup(new GroupName("new"), state.groups().get(WEB).spec(), new TreeMap<>(),
                Group.Desired.ONLINE));

        assertThat(state.groups().values()).hasSize(2).allMatch(group -> group.owner().isEmpty());
        apply(now + LONGEST_LEASE + 30_000, new Command.TimePassed(new TreeSet<>()));
        assertThat(state.groups().values()).allMatch(group -> group.owner().isPresent());
    }

    @Test
    void aLoweredLimitCountsUntilEveryNodeMustHaveSeenIt() {
        play("set suspend_limit 5min", "set suspend_limit 20s", "set suspend_limit 0s");
        assertThat(waitAfterRecovery()).isEqualTo(LONGEST_LEASE + 300_000);

        play("advance 1h", "quiet b \"it does not follow the log\"");
        assertThat(waitAfterRecovery()).isEqualTo(LONGEST_LEASE + 300_000);

        play("speaks b");
        assertThat(waitAfterRecovery()).isZero();
    }

    @Test
    void aSecondRecoveryKeepsTheWaitOfTheFirst() {
        play("set suspend_limit 5min", "set suspend_limit 0s", "advance 1h", "quiet b \"it does not follow the log\"");
        recover(former.state());
        long end = state.suspensions().startsFrom();
        recover(state);

        assertThat(Deadlines.next(state)).hasValue(end);
    }

    private long waitAfterRecovery() {
        recover(former.state());
        return Math.max(0, state.suspensions().startsFrom() - state.clusterTime());
    }

    private void play(String... lines) {
        List.of(lines).forEach(former::perform);
    }

    /// From the encoding that a backup holds.
    private void recover(State source) {
        var member = new Command.ClusterInit.Member(A, source.nodes().get(A).addresses(), true);
        state = RecoveredState.apply(StateCodec.decodeState(StateCodec.encode(source)),
                new RecoveryDecision(A, true, List.of(member), List.of(), source.revision() + 1_000, 0));
        apply(state.clusterTime(),
                new Command.GuardUp(A, "guard", state.nodes().get(A).life().last(), "vm", List.of(), List.of()));
    }

    private void apply(long clusterTime, Command command) {
        var applied = Cluster.apply(state, new Entry(clusterTime, 0, List.of(Proposal.of(command))));
        state = applied.state();
        assertThat(applied.outcomes().getFirst()).isInstanceOf(Outcome.Accepted.class);
        assertThat(Invariants.broken(state)).isEmpty();
    }
}
