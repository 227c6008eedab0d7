package io.fci.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.GuardRoster;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Standing;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.protocol.ToGuard;
import io.fci.guard.testbed.Deadline;
import io.fci.guard.testbed.GuardNode;
import io.fci.guard.testbed.Rosters;
import io.fci.guard.testbed.Shell;
import io.fci.guard.testbed.TestDaemon;
import io.fci.guard.testbed.ThreeGuards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Suspension with real guards, launchers, cgroups and addresses. Node a owns the groups.
@Tag("thorough")
class SuspendedGuardsTest extends ThreeGuardsFixture {
    private static final long LIMIT = 60_000;
    private static final String ADDRESS = "10.99.0.50";

    @TempDir
    Path files;
    private TestDaemon daemon;
    private long pid;
    private Path inner;

    SuspendedGuardsTest() {
        super(GuardNode.patient(Profile.VM));
    }

    @BeforeEach
    void startGroup() throws Exception {
        var standings = ThreeGuards.NODES.stream().map(node -> new Standing(node, incarnation, false)).toList();
        for (var each : daemons.values()) {
            each.send(new ToGuard.View(new GuardRoster(0, 0, Rosters.of(0, 0, ThreeGuards.NODES, standings).members(),
                    new GuardRoster.Rules(true, LIMIT))));
        }
        daemon = daemons.get("a");
        pid = start(orders, LIMIT, false);
        assertThat(daemon.addAddress(orders, "ip", ADDRESS, 24)).isEqualTo(new HandsAnswer.Done());
        var root = Shell.run("findmnt", "-n", "-t", "cgroup2", "-o", "TARGET").lines().toList().getLast();
        var own = Files.readAllLines(Path.of("/proc/" + pid + "/cgroup")).getLast().substring("0::".length());
        inner = Path.of(root + own).getParent();
    }

    @AfterEach
    void heal() throws Exception {
        guards.heal("a");
    }

    private long start(Claim group, long limit, boolean fenced) throws Exception {
        assertThat(daemon.call(new HandsRequest.Open(group, new GroupTerms(limit, fenced, List.of()))))
                .isEqualTo(new HandsAnswer.Done());
        var ready = files.resolve(group.group());
        long started = daemon.spawn(group, "web", "/bin/sh", "-c",
                "trap 'echo > " + files + "/handled; exit' TERM; echo > " + ready + "; sleep 1000 & wait");
        Deadline.until("it is ready", 20_000, () -> Files.exists(ready));
        return started;
    }

    private void suspend() throws Exception {
        guards.cut("a");
        daemon.await(ToDaemon.Suspended.class, _ -> true);
        Deadline.until("both freezers are set", 10_000, () -> isSet(inner) && isSet(inner.getParent()));
    }

    private static boolean isSet(Path cgroup) throws IOException {
        return Files.readString(cgroup.resolve("cgroup.freeze")).strip().equals("1");
    }

    private boolean frozen() throws IOException {
        return Files.readString(inner.resolve("cgroup.events")).contains("frozen 1");
    }

    private static void signal(String signal, long... pids) throws IOException, InterruptedException {
        Shell.run("sh", "-c", "kill -" + signal + " " + String.join(" ",
                LongStream.of(pids).mapToObj(Long::toString).toList()));
    }

    private void assertResumes() throws Exception {
        daemon.await(ToDaemon.Resumed.class, _ -> true);
        Deadline.until("the group is thawed", 10_000, () -> !frozen());
        assertThat(GuardNode.runs(pid)).isTrue();
        assertThat(guards.hasAddress("a", ADDRESS)).isTrue();
    }

    @Test
    void groupsContinueOrGetANewEpochByTheirOwnLimits() throws Exception {
        var none = new Claim(incarnation, "none", orders.epoch());
        var brief = new Claim(incarnation, "brief", orders.epoch());
        long[] killed = {start(none, 0, false), start(brief, 2_000, true)};
        suspend();
        Deadline.until("the address is removed", 10_000, () -> !guards.hasAddress("a", ADDRESS));
        daemon.await(ToDaemon.GroupStopped.class, stopped -> stopped.group().equals(none));
        daemon.await(ToDaemon.GroupStopped.class, stopped -> stopped.group().equals(brief));
        guards.heal("a");

        assertResumes();
        assertThat(GuardNode.runs(killed[0]) || GuardNode.runs(killed[1])).isFalse();
        assertThat(daemon.call(new HandsRequest.Open(none))).isInstanceOf(HandsAnswer.Refused.class);
        Files.delete(files.resolve("none"));
        start(new Claim(incarnation, "none", orders.epoch() + 1), 0, false);
    }

    @Test
    void aPauseOfGuardAndLauncherTogetherKillsNothing() throws Exception {
        long[] paused = {guards.guard("a").launcherPid(), guards.guard("a").guardPid()};
        signal("STOP", paused);
        try {
            daemons.get("b").await(ToDaemon.Silent.class,
                    silent -> silent.node().equals("a") && silent.incarnation() == incarnation);
        } finally {
            signal("CONT", paused);
        }

        assertResumes();
        assertThat(daemon.last(ToDaemon.Resumed.class).orElseThrow().reason())
                .isEqualTo(LeaseLossReason.MACHINE_PAUSED);
        assertThat(daemon.first(ToDaemon.AddressLost.class, lost -> lost.epoch() == orders.epoch())).isEmpty();
    }

    @Test
    void oneLateThawByEitherSideRunsNothing() throws Exception {
        suspend();
        Deadline.until("the group is frozen", 10_000, this::frozen);
        for (var late : List.of(inner, inner.getParent())) {
            Files.writeString(late.resolve("cgroup.freeze"), "0");
            assertThat(frozen()).isTrue();
            Files.writeString(late.resolve("cgroup.freeze"), "1");
        }
    }

    @Test
    void aLauncherThatHangsKeepsTheGroupFrozenUntilTheGuardEndsTheIncarnation() throws Exception {
        suspend();
        long launcher = guards.guard("a").launcherPid();
        signal("STOP", launcher);
        try {
            guards.heal("a");
            daemon.await(ToDaemon.LeaseLost.class, lost -> lost.reason() == LeaseLossReason.LAUNCHER_FAILED);
            daemon.await(ToDaemon.TornDown.class, torn -> torn.incarnation() == incarnation);
        } finally {
            signal("CONT", launcher);
        }
        assertKilledWithoutThaw();
    }

    @Test
    void aGuardThatReturnsClosesTheEpochThatItsLauncherKilled() throws Exception {
        start(new Claim(incarnation, "database", orders.epoch()), LIMIT, true);
        long guard = guards.guard("a").guardPid();
        signal("STOP", guard);
        try {
            Deadline.until("the launcher kills the unfenced group", 10_000, () -> !GuardNode.runs(pid));
        } finally {
            signal("CONT", guard);
        }

        daemon.await(ToDaemon.GroupStopped.class,
                new ToDaemon.GroupStopped(orders, GroupStopReason.KILLED_BY_LAUNCHER)::equals);
        daemon.await(ToDaemon.Resumed.class, _ -> true);
        assertThat(daemon.first(ToDaemon.Exited.class, exited -> exited.epoch() == orders.epoch())).isEmpty();
        assertThat(daemon.last(ToDaemon.GroupStopped.class).orElseThrow().group()).isEqualTo(orders);
    }

    @Test
    void aRefusalKills() throws Exception {
        suspend();
        Deadline.until("b and c attest", 20_000, () -> {
            daemons.get("b").send(new ToGuard.Ask("a", incarnation));
            return daemons.get("b").first(ToDaemon.Attest.class, it -> it.incarnation() == incarnation
                    && it.acceptor().equals("c")).isPresent()
                    && daemons.get("c").first(ToDaemon.Attest.class, it -> it.incarnation() == incarnation
                            && it.acceptor().equals("b")).isPresent();
        });
        assertThat(GuardNode.runs(pid)).isTrue();
        guards.heal("a");

        daemons.get("b").await(ToDaemon.Dead.class,
                new ToDaemon.Dead("a", incarnation, LeaseLossReason.NO_QUORUM)::equals);
        assertKilledWithoutThaw();
    }

    @Test
    void theDeathOfTheGuardKills() throws Exception {
        suspend();
        long guard = guards.guard("a").guardPid();
        signal("KILL", guard);
        guards.guard("a").awaitAnotherGuard(guard);
        assertKilledWithoutThaw();
    }

    @Test
    void aShutdownKills() throws Exception {
        suspend();
        long guard = guards.guard("a").guardPid();
        signal("TERM", guard);
        guards.guard("a").awaitAnotherGuard(guard);
        assertKilledWithoutThaw();
    }

    private void assertKilledWithoutThaw() throws Exception {
        Deadline.until("the process is gone", 10_000, () -> !GuardNode.runs(pid));
        assertThat(files.resolve("handled")).doesNotExist();
    }
}
