package io.fci.guard.executor;

import static io.fci.guard.executor.ExecutorFixture.program;
import static io.fci.guard.executor.ExecutorFixture.refusal;
import static io.fci.guard.executor.ExecutorFixture.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.ProbeRequest;
import io.fci.guard.protocol.RouteSet;
import io.fci.guard.protocol.Tunnelled;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Takes the lease away from each type of request at each of its steps, and checks that nothing changes afterwards.
///
/// A step is a call to the machine, or the question whether the daemon is current, with which every authorization
/// begins. One undisturbed run lists the steps. Then the request runs once for each step and each [Interruption].
@Tag("thorough")
class LeaseWithdrawalTest {
    private static final InetAddress VIP = InetAddress.ofLiteral("192.0.2.50");
    private static final InetAddress VIP6 = InetAddress.ofLiteral("2001:db8::5efe:c000:232");
    private static final List<String> STOP = List.of("/bin/true");
    private static final String AUTHORIZATION = "authorization";
    /// These create a cgroup, and the launch of a program follows them.
    private static final Set<String> JOINS = Set.of("processes.joining", "processes.examining", "undoing.joining");
    /// Every other call only reads, kills or removes.
    private static final Set<String> CHANGES = Set.of("processes.open", "processes.joining", "processes.examining",
            "addresses.add", "addresses.keep", "addresses.announce", "addresses.endConnections", "route.add",
            "packet.send", "tunnels.open", "tunnel.route", "addresses.openProbePort");

    private static final FakeMachine MACHINE = new FakeMachine();
    private static ExecutorFixture guard;

    private enum Interruption {
        WITHDRAWN, EXPIRED, SUSPENDED, GROUP_KILLED
    }

    /// @param before the requests that prepare the machine
    private record Case(String name, Function<Claim, List<HandsRequest>> before,
            Function<Claim, HandsRequest> request) {
        Case(String name, Function<Claim, HandsRequest> request) {
            this(name, claim -> List.of(new HandsRequest.Open(claim)), request);
        }

        Case after(Function<Claim, HandsRequest> first) {
            return new Case(name, claim -> List.of(new HandsRequest.Open(claim), first.apply(claim)), request);
        }

        HandsRequest example() {
            return request.apply(new Claim(1, "orders", 1));
        }
    }

    private static final List<Case> LEASED = List.of(
            new Case("Open", _ -> List.of(), HandsRequest.Open::new),
            new Case("Open again", HandsRequest.Open::new),
            new Case("OpenAndStart", claim -> new HandsRequest.OpenAndStart(new HandsRequest.Open(claim),
                    List.of(new HandsRequest.AddAddress(claim, "ip", VIP, 24, Optional.empty(), true, 1, 10),
                            program(claim, "r", new HandsRequest.Started(), "/bin/sleep", "1000")))),
            new Case("Close", HandsRequest.Close::new),
            new Case("Spawn", LeaseWithdrawalTest::process),
            new Case("Spawn, notifying", claim -> sleeper(claim, new HandsRequest.Notified(0))),
            new Case("Spawn, forking", claim -> sleeper(claim, new HandsRequest.Forked(Optional.empty()))),
            new Case("Spawn, one-shot", LeaseWithdrawalTest::oneShot),
            new Case("Spawn, unit", claim -> sleeper(claim, new HandsRequest.Attending(STOP, 60_000))),
            new Case("OpenTunnel", claim -> new HandsRequest.OpenTunnel(claim, "r", Tunnelled.ISATAP, VIP, VIP6,
                    Optional.empty())),
            new Case("Signal", claim -> new HandsRequest.Signal(claim, "r", 18)).after(LeaseWithdrawalTest::process),
            new Case("Kill", claim -> new HandsRequest.Kill(claim, "r")).after(LeaseWithdrawalTest::address),
            new Case("Halt", claim -> new HandsRequest.Halt(claim, "r")).after(LeaseWithdrawalTest::process),
            new Case("Undo", claim -> new HandsRequest.Undo(claim, "r", 60_000)).after(LeaseWithdrawalTest::oneShot),
            new Case("Fence", claim -> new HandsRequest.Fence(claim, "r")).after(LeaseWithdrawalTest::address),
            new Case("Examine", claim -> new HandsRequest.Examine(
                    program(claim, "r", new HandsRequest.Started(), "/bin/true"), 60_000))
                    .after(LeaseWithdrawalTest::process),
            new Case("Listen", claim -> new HandsRequest.Listen(claim, "r", 1))
                    .after(claim -> sleeper(claim, new HandsRequest.Notified(0))),
            new Case("Hide", claim -> new HandsRequest.Hide(claim, "r", "text")),
            new Case("AddAddress", claim -> new HandsRequest.AddAddress(claim, "r", VIP, 24, Optional.empty(), true, 1,
                    10)),
            new Case("SetRoutes", claim -> new HandsRequest.SetRoutes(claim, "r",
                    new RouteSet(VIP, List.of(), true, List.of()))).after(LeaseWithdrawalTest::address),
            new Case("OpenProbePort", claim -> new HandsRequest.OpenProbePort(claim, "r", VIP, 9_999, List.of()))
                    .after(LeaseWithdrawalTest::address),
            new Case("RemoveAddress", claim -> new HandsRequest.RemoveAddress(claim, "r", VIP, true))
                    .after(LeaseWithdrawalTest::address),
            new Case("CheckAddress", claim -> new HandsRequest.CheckAddress(claim, "r", VIP))
                    .after(LeaseWithdrawalTest::address),
            new Case("ConfirmAddress", claim -> new HandsRequest.ConfirmAddress(claim, "r", VIP))
                    .after(LeaseWithdrawalTest::address),
            new Case("Announce", claim -> new HandsRequest.Announce(claim, "r", VIP))
                    .after(LeaseWithdrawalTest::address),
            new Case("Tickle", claim -> new HandsRequest.Tickle(claim, "r", VIP, List.of()))
                    .after(LeaseWithdrawalTest::address),
            new Case("TakeOver", claim -> new HandsRequest.TakeOver(claim.incarnation(), 0))
                    .after(LeaseWithdrawalTest::address));

    /// These need no lease, so they must change nothing even with one.
    private static final List<Case> READ_ONLY = List.of(
            new Case("Left", HandsRequest.Left::new),
            new Case("Probe", _ -> new HandsRequest.Probe(VIP, 24, Optional.empty())),
            new Case("Look", _ -> new HandsRequest.Look(VIP, 24, Optional.empty())),
            new Case("Need", _ -> new HandsRequest.Need("DIRECTORY", "/")),
            new Case("Inspect", _ -> new HandsRequest.Inspect(new ProbeRequest.FindUncontained("orders", "r"))));

    private static HandsRequest process(Claim claim) {
        return sleeper(claim, new HandsRequest.Started());
    }

    private static HandsRequest oneShot(Claim claim) {
        return sleeper(claim, new HandsRequest.Completed(STOP, 60_000));
    }

    private static HandsRequest sleeper(Claim claim, HandsRequest.Beginning how) {
        return program(claim, "r", how, "/bin/sleep", "1000");
    }

    private static HandsRequest address(Claim claim) {
        return new HandsRequest.AddAddress(claim, "r", VIP, 24, Optional.empty(), false, 0, 10);
    }

    @BeforeAll
    static void start(@TempDir Path run) throws IOException {
        guard = new ExecutorFixture(MACHINE, run, true, true, false);
    }

    @Test
    void everyTypeOfRequestHasACase() {
        var examples = Stream.concat(LEASED.stream(), READ_ONLY.stream()).map(Case::example).toList();
        assertThat(examples.stream().<Class<?>>map(Object::getClass).distinct())
                // The lease thread handles Adopt.
                .containsExactlyInAnyOrderElementsOf(
                        types(HandsRequest.class).filter(type -> type != HandsRequest.Adopt.class).toList());
        assertThat(examples.stream().filter(HandsRequest.Spawn.class::isInstance)
                .<Class<?>>map(spawn -> ((HandsRequest.Spawn) spawn).beginning().getClass()))
                .containsExactlyInAnyOrderElementsOf(types(HandsRequest.Beginning.class).toList());
        assertThat(READ_ONLY).noneMatch(each -> each.example() instanceof HandsRequest.Claimed);
    }

    private static Stream<Class<?>> types(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(each -> types(each))
                : Stream.of(type);
    }

    @TestFactory
    Stream<DynamicTest> nothingChangesAfterAnInterruptionAtAnyStep() {
        return LEASED.stream().map(each -> DynamicTest.dynamicTest(each.name(), () -> {
            var undisturbed = new Run(each, Interruption.WITHDRAWN, Integer.MAX_VALUE);
            var expected = undisturbed.answer.join();
            assertThat(expected).isNotInstanceOf(HandsAnswer.Refused.class);
            var steps = List.copyOf(undisturbed.steps);
            assertThat(steps).contains(AUTHORIZATION);
            guard.tearDown();
            boolean hasGroup = each.example() instanceof HandsRequest.Claimed && !each.name().equals("Open");
            for (var interruption : Interruption.values()) {
                if (interruption == Interruption.GROUP_KILLED && !hasGroup) {
                    continue;
                }
                for (int step = 0; step < steps.size(); step++) {
                    try {
                        new Run(each, interruption, step).verify(expected);
                    } finally {
                        guard.tearDown();
                    }
                }
            }
        }));
    }

    @TestFactory
    Stream<DynamicTest> aRequestThatNeedsNoLeaseChangesNothing() {
        return READ_ONLY.stream().map(each -> DynamicTest.dynamicTest(each.name(), () -> {
            var run = new Run(each, Interruption.WITHDRAWN, Integer.MAX_VALUE);
            assertThat(run.answer.join()).isNotInstanceOf(HandsAnswer.Refused.class);
            assertThat(run.steps).doesNotContainAnyElementsOf(CHANGES);
            guard.tearDown();
        }));
    }

    /// One request in an incarnation of its own.
    private static final class Run {
        final List<String> steps = new CopyOnWriteArrayList<>();
        final CompletableFuture<HandsAnswer> answer;
        private final Case test;
        private final Claim claim;
        private final Interruption interruption;
        private final int at;

        Run(Case test, Interruption interruption, int at) {
            this.test = test;
            this.interruption = interruption;
            this.at = at;
            MACHINE.afterCall = _ -> {};
            MACHINE.calls.clear();
            guard.events.clear();
            long incarnation = guard.acquire();
            claim = new Claim(incarnation, "orders", incarnation);
            test.before().apply(claim).forEach(guard::succeed);
            MACHINE.afterCall = this::step;
            answer = guard.send(test.request().apply(claim), () -> {
                step(AUTHORIZATION);
                return true;
            }).thenApply(all -> all instanceof HandsAnswer.Steps(var parts) ? parts.getLast().answer() : all);
        }

        /// Other threads, such as the one that keeps addresses alive, are tested below.
        private void step(String name) {
            if (!Thread.currentThread().getName().startsWith("request-")) {
                return;
            }
            steps.add(name);
            if (steps.size() - 1 == at) {
                switch (interruption) {
                    case WITHDRAWN -> guard.lease.withdraw();
                    case EXPIRED -> guard.expire();
                    case SUSPENDED -> guard.executor.apply(new MachineEffect.HoldRequests(guard.lease.now()));
                    case GROUP_KILLED ->
                        guard.executor.apply(new MachineEffect.KillGroup(claim, GroupStopReason.LIMIT_EXCEEDED));
                }
            }
        }

        void verify(HandsAnswer expected) throws Exception {
            boolean waits = interruption == Interruption.EXPIRED || interruption == Interruption.SUSPENDED;
            until("the request is answered or held",
                    () -> answer.isDone() || waits && guard.executor.heldRequests() == 1);
            var seen = List.copyOf(steps);
            if (seen.size() <= at) {
                return; // A loop that waits for an exit has taken fewer rounds than in the undisturbed run.
            }
            var description = "%s, %s at step %d of %s".formatted(test.name(), interruption, at, seen);
            assertThat(seen.subList(at + 1, seen.size())).as(description).noneMatch(CHANGES::contains);
            if (wasBeforeTheLastChange(seen)) {
                switch (interruption) {
                    case WITHDRAWN ->
                        assertThat(refusal(answer.join())).as(description).isEqualTo(HandsReason.NOT_CURRENT);
                    case EXPIRED, SUSPENDED -> assertThat(answer).as(description).isNotDone();
                    case GROUP_KILLED -> verifyReleased(description);
                }
            }
            if (waits) {
                guard.renew();
                guard.executor.apply(new MachineEffect.ReleaseRequests());
                assertThat(answer.join()).as(description).hasSameClassAs(expected);
            }
        }

        /// A launch, a signal and a self-fence are no calls to the fake, but a request that succeeds has made them.
        private boolean wasBeforeTheLastChange(List<String> seen) {
            // A negative answer asks once more, after the request has done everything.
            boolean answered = test.example() instanceof HandsRequest.Listen
                    && seen.subList(0, at).stream().filter(AUTHORIZATION::equals).count() >= 2;
            return !answered && (seen.get(at).equals(AUTHORIZATION) || JOINS.contains(seen.get(at)));
        }

        private void verifyReleased(String description) throws Exception {
            if (test.example() instanceof HandsRequest.Close) {
                assertThat(answer.join()).as(description).isEqualTo(new HandsAnswer.Done());
            } else {
                assertThat(refusal(answer.join())).as(description).isEqualTo(HandsReason.RELEASED);
            }
            guard.await(new MachineEvent.Stopped(claim, GroupStopReason.LIMIT_EXCEEDED));
        }
    }

    @TestFactory
    Stream<DynamicTest> theGuardsOwnWorkStopsToo() {
        return Stream.of(Interruption.values()).map(interruption -> DynamicTest.dynamicTest(interruption.name(), () -> {
            // Interrupted at its first step, the request only serves to interrupt.
            var run = new Run(new Case("Hide", claim -> List.of(new HandsRequest.Open(claim), address(claim),
                    process(claim)), claim -> new HandsRequest.Hide(claim, "r", "")), interruption, 0);
            until("the interruption", () -> run.answer.isDone() || guard.executor.heldRequests() == 1);
            guard.executor.announceAgain();
            assertThat(MACHINE.calls).doesNotContain("addresses.announce");
            if (interruption == Interruption.EXPIRED || interruption == Interruption.SUSPENDED) {
                assertThat(guard.executor.terminateMainProcesses()).isFalse();
                assertThat(refusal(guard.send(new HandsRequest.Left(run.claim)).join()))
                        .isEqualTo(HandsReason.NO_LEASE);
                awaitKeeper();
                long kept = MACHINE.count("addresses.keep");
                awaitKeeper();
                awaitKeeper();
                assertThat(MACHINE.count("addresses.keep")).isEqualTo(kept);
                assertThat(guard.executor.hasMainProcess()).isTrue();
            }
            guard.tearDown();
            run.answer.join();
        }));
    }

    /// The keeper reads whether the address is present, and then tries to renew its lifetime.
    private static void awaitKeeper() throws Exception {
        long before = MACHINE.count("addresses.has");
        until("the keeper has run", () -> MACHINE.count("addresses.has") > before);
    }

    @Test
    void announcementsAreNotRepeatedAfterTheLeaseHasExpired() throws Exception {
        long incarnation = guard.acquire();
        var claim = new Claim(incarnation, "orders", incarnation);
        guard.succeed(new HandsRequest.Open(claim));
        MACHINE.calls.clear();
        var tried = new CompletableFuture<Thread>();
        MACHINE.afterCall = call -> {
            if (call.equals("addresses.announce")) {
                guard.expire();
                guard.onClock = () -> {
                    if (Thread.holdsLock(MACHINE.addresses()) && Thread.currentThread().getName().startsWith("later")) {
                        tried.complete(Thread.currentThread());
                    }
                };
            }
        };
        guard.succeed(new HandsRequest.AddAddress(claim, "r", VIP, 24, Optional.empty(), false, 2, 10));
        until("the second announcement is due", () -> tried.isDone() || MACHINE.count("addresses.announce") > 1);
        synchronized (MACHINE.addresses()) {
            assertThat(MACHINE.count("addresses.announce")).isEqualTo(1);
        }
        MACHINE.afterCall = _ -> {};
        guard.onClock = () -> {};
        guard.tearDown();
    }
}
