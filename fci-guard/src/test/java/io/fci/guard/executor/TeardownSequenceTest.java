package io.fci.guard.executor;

import static io.fci.guard.executor.ExecutorFixture.SECOND;
import static io.fci.guard.executor.ExecutorFixture.program;
import static io.fci.guard.executor.ExecutorFixture.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.suspension.TeardownSequence;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The rules A3 to A6 for a task that does not exit. The test takes the steps, and moves the clock between them.
@Tag("thorough")
class TeardownSequenceTest implements TeardownSequence.Listener {
    /// So long that the real time between two steps does not matter.
    private static final long REACTION = 4 * SECOND;
    private static final GroupTerms LEASE = new GroupTerms(0, false, List.of());
    private static final GroupTerms FENCED = new GroupTerms(0, true, List.of());
    private static final Claim DB = new Claim(1, "db", 7);
    private static final Claim OTHER = new Claim(1, "other", 7);
    private static final GroupEpoch DB_ID = OpenEpoch.id(DB);

    @TempDir
    Path run;

    private final FakeMachine machine = new FakeMachine();
    private final List<String> told = new ArrayList<>();
    private ExecutorFixture guard;
    private TeardownSequence teardown;

    private void open(GroupTerms terms, boolean reboots, boolean watchdog) throws IOException {
        guard = new ExecutorFixture(machine, run, reboots, true, watchdog);
        guard.acquire();
        guard.succeed(new HandsRequest.Open(DB, terms));
        guard.succeed(new HandsRequest.AddAddress(DB, "ip", InetAddress.ofLiteral("192.0.2.50"), 24, Optional.empty(),
                false, 0, 10));
    }

    private void end(boolean exiting) throws Exception {
        machine.hung.add(DB_ID);
        if (exiting) {
            machine.exiting.add(DB_ID);
        }
        begin();
        awaitKill();
    }

    private void begin() {
        guard.lease.withdraw();
        guard.executor.killAll();
        teardown = new TeardownSequence(guard.executor.teardownParts(), REACTION, this);
    }

    private void awaitKill() throws Exception {
        until("it is killed", () -> teardown.step() != TeardownSequence.DONE && machine.count("processes.killAll") > 0);
    }

    private void pass(int seconds) {
        for (int step = 0; step < 2 * seconds; step++) {
            guard.skip(SECOND / 2);
            assertThat(teardown.step()).isNotEqualTo(TeardownSequence.DONE);
        }
    }

    @Test
    void aQuietGroupLosesItsAddressAtOnceAndMayExitSlowly() throws Exception {
        open(LEASE, true, false);
        end(true);
        assertThat(machine.calls).containsSubsequence("freezers.freeze", "freezers.isFreeOfIoUring",
                "processes.killAll");
        pass(1);
        assertThat(machine.present).isEmpty();
        pass(60);
        assertThat(told).containsExactly("harmless true",
                "blocked: in group 'db' epoch 7, task 7 (db) is in state D");
        machine.hung.clear();
        assertThat(teardown.step()).isEqualTo(TeardownSequence.DONE);
    }

    @Test
    void theKillWaitsForAFreezeThatMakesTheGroupQuiet() throws Exception {
        open(LEASE, true, false);
        machine.hung.add(DB_ID);
        begin();
        until("the freeze is awaited", () -> machine.count("freezers.isFrozen") > 0);
        teardown.step();
        assertThat(machine.calls).doesNotContain("processes.killAll", "freezers.kill");
        machine.freezable.add(DB_ID);
        awaitKill();
        pass(10);
        assertThat(told).startsWith("harmless true").noneMatch(each -> each.startsWith("fence"));
    }

    @Test
    void theWaitForAFreezeCountsTowardsTheReactionTime() throws Exception {
        open(LEASE, true, false);
        machine.hung.add(DB_ID);
        begin();
        pass(2);
        assertThat(machine.calls).contains("processes.killAll");
        pass(2);
        assertThat(told).anyMatch(each -> each.startsWith("fence"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aContainerOrAGroupWithIoUringIsKilledWhileAnotherFreezeIsAwaited(boolean container) throws Exception {
        open(LEASE, true, false);
        guard.succeed(new HandsRequest.Open(OTHER, LEASE));
        machine.hung.add(DB_ID);
        (container ? List.of(machine.foreign, machine.adopted) : List.of(machine.withIoUring))
                .forEach(groups -> groups.add(OpenEpoch.id(OTHER)));
        begin();
        until("it is killed without a step of the teardown", () -> machine.count("freezers.kill") == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aContainerIsQuietOnlyWhenItsThreadsAreExiting(boolean exiting) throws Exception {
        open(LEASE, true, false);
        List.of(machine.foreign, machine.adopted, machine.freezable).forEach(groups -> groups.add(DB_ID));
        end(exiting);
        assertThat(machine.calls).containsSubsequence("freezers.freezeAdopted", "freezers.isFreeOfIoUring",
                "processes.killAll");
        pass(10);
        assertThat(told.stream().anyMatch(each -> each.startsWith("fence"))).isEqualTo(!exiting);
    }

    @ParameterizedTest
    @ValueSource(strings = {"in a system call", "mount", "io_uring", "foreign", "watchdog", "recapture", "unlisted"})
    void aGroupThatMayStillActRebootsItsNode(String why) throws Exception {
        open(why.equals("mount") ? GroupTerms.KILL_AT_EXPIRY : LEASE, true, why.equals("watchdog"));
        if (why.equals("io_uring")) {
            machine.withIoUring.add(DB_ID);
        } else if (why.equals("foreign")) {
            machine.foreign.add(DB_ID);
        } else if (why.equals("unlisted")) {
            machine.hung.add(OpenEpoch.id(OTHER));
        }
        end(!why.equals("in a system call"));
        if (why.equals("recapture")) {
            machine.recaptures.incrementAndGet();
        }
        pass(5);
        assertThat(told).anyMatch(each -> each.startsWith("fence: was not torn down within 4000 ms"));
        assertThat(told.stream().filter(each -> each.startsWith("harmless")).toList())
                .isIn(List.of(), List.of("harmless true", "harmless false"));
    }

    @Test
    void aNodeThatCannotRebootOnlyReportsThat() throws Exception {
        open(LEASE, false, false);
        guard.lease.quorumAnswers(true);
        end(false);
        pass(60);
        assertThat(told).extracting(each -> each.substring(0, 7)).containsExactly("overdue", "blocked");
    }

    @Test
    void aTaskThatCannotActRebootsItsNodeAfterThirtySecondsWithAQuorumAndWithoutProgress() throws Exception {
        open(FENCED, true, true);
        end(false);
        pass(40);
        guard.lease.quorumAnswers(true);
        pass(20);
        machine.cpuMicros.incrementAndGet();
        pass(20);
        assertThat(told).startsWith("harmless true").noneMatch(each -> each.startsWith("fence"));
        pass(11);
        assertThat(told.getLast()).startsWith("fence: was killed, but made no progress for 30 s");
    }

    @Test
    void stopActionsRunGroupByGroupAndAgainAfterALateExit() throws Exception {
        open(FENCED, true, false);
        guard.succeed(new HandsRequest.Open(OTHER, FENCED));
        for (var group : List.of(DB, OTHER)) {
            var stop = List.of("/bin/sh", "-c", "echo >> " + run.resolve(group.group()));
            guard.succeed(program(group, "disk", new HandsRequest.Completed(stop, 60_000), "/bin/true"));
            guard.succeed(new HandsRequest.Listen(group, "disk", 60_000));
        }
        end(false);
        pass(5);
        assertThat(told).contains("ended other").doesNotContain("ended db");
        until("the other group is stopped", () -> teardown.step() != TeardownSequence.DONE && runs(OTHER) == 1);
        pass(6);
        until("its command runs anyway", () -> teardown.step() != TeardownSequence.DONE && runs(DB) == 1);
        assertThat(told).doesNotContain("harmless true");

        machine.hung.clear();
        until("it is over", () -> teardown.step() == TeardownSequence.DONE);
        assertThat(guard.executor.runStopActions().isStopped()).isTrue();
        assertThat(List.of(runs(DB), runs(OTHER))).containsExactly(2, 1);
    }

    @Test
    void aFailedStopActionIsRepeatedAndReportedWhileAnotherGroupHangs() throws Exception {
        open(FENCED, false, false);
        guard.succeed(new HandsRequest.Open(OTHER, FENCED));
        var stop = List.of("/usr/bin/test", "-e", run.resolve("repaired").toString());
        guard.succeed(program(OTHER, "disk", new HandsRequest.Completed(stop, 1_000), "/bin/true"));
        guard.succeed(new HandsRequest.Listen(OTHER, "disk", 60_000));
        end(false);
        until("it has failed twice", () -> {
            pass(1);
            return told.stream().filter(each -> each.startsWith("overdue: was not torn down: ")).count() >= 2;
        });
        assertThat(machine.frozen).contains(OpenEpoch.id(OTHER));
        Files.createFile(run.resolve("repaired"));
        until("it has succeeded", () -> {
            pass(1);
            return !guard.executor.owesStopActions();
        });
    }

    private int runs(Claim group) throws IOException {
        var file = run.resolve(group.group());
        return Files.exists(file) ? Files.readAllLines(file).size() : 0;
    }

    @Override
    public void stepFinished(String name) {}

    @Override
    public void harmless(boolean harmless) {
        told.add("harmless " + harmless);
    }

    @Override
    public void ownershipEnded(GroupEpoch of) {
        if (guard.executor.owesStopActions()) {
            told.add("ended " + of.group());
        }
    }

    @Override
    public void blocked(String reason) {
        told.add("blocked: " + reason);
    }

    @Override
    public void overdue(String reason) {
        told.add("overdue: " + reason);
    }

    @Override
    public void fence(String problem) {
        told.add("fence: " + problem);
    }
}
