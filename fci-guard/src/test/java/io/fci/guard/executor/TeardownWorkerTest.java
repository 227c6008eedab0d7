package io.fci.guard.executor;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.host.Addresses;
import io.fci.guard.host.Gate;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Invocation;
import io.fci.guard.host.LoopbackMachine;
import io.fci.guard.host.Machine;
import io.fci.guard.host.NoTunnels;
import io.fci.guard.host.Processes;
import io.fci.guard.host.Tunnels;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.TeardownStep;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TeardownWorkerTest {
    @TempDir
    Path home;

    /// A machine on which something starts late, a given number of times; or never ends.
    private static final class Stubborn implements Machine, Processes {
        private final Addresses addresses;
        private int lateStarters;
        private int kills;
        /// Processes that each kill leaves one less of.
        private int escaping;
        private boolean hangs;

        Stubborn(Addresses addresses, int lateStarters) {
            this.addresses = addresses;
            this.lateStarters = lateStarters;
        }

        @Override
        public Processes processes() {
            return this;
        }

        @Override
        public Processes daemon() {
            return this;
        }

        @Override
        public Processes undoing() {
            return this;
        }

        @Override
        public Addresses addresses() {
            return addresses;
        }

        @Override
        public Tunnels tunnels() {
            return new NoTunnels();
        }

        @Override
        public Gate gate() {
            return new Gate() {
                @Override
                public void openUntil(long deadlineNanos) {}

                @Override
                public void close() {}

                @Override
                public void forgetAddresses() {}

                @Override
                public void remove() {}
            };
        }

        @Override
        public List<String> concerns() {
            return List.of();
        }

        @Override
        public void requireLimit(String name) {}

        @Override
        public void requireUnits() {}

        @Override
        public void killAll() {
            kills++;
            escaping = Math.max(0, escaping - 1);
        }

        @Override
        public boolean anyRunning() {
            return escaping > 0;
        }

        @Override
        public void removeAll() throws IOException {
            if (lateStarters > 0) {
                lateStarters--;
                throw new IOException("orders.7/web is busy");
            }
        }

        @Override
        public void open(GroupEpoch of) {}

        @Override
        public boolean isOpen(GroupEpoch of) {
            return false;
        }

        @Override
        public List<GroupEpoch> open() {
            return List.of();
        }

        @Override
        public List<String> joining(GroupEpoch of, String resource, Invocation invocation) {
            return invocation.argv();
        }

        @Override
        public void limit(GroupEpoch of, String resource, long memory, long pids) {}

        @Override
        public boolean lackedMemory(GroupEpoch of, String resource) {
            return false;
        }

        @Override
        public Set<Integer> members(GroupEpoch of, String resource) {
            return Set.of();
        }

        @Override
        public List<String> examining(GroupEpoch of, String resource, Invocation invocation) {
            return invocation.argv();
        }

        @Override
        public void endExamination(GroupEpoch of, String resource) {
            kills++;
        }

        @Override
        public boolean running(GroupEpoch of, String resource) {
            return hangs;
        }

        @Override
        public void kill(GroupEpoch of, String resource) {}

        @Override
        public void remove(GroupEpoch of, String resource) {}

        @Override
        public List<String> resources(GroupEpoch of) {
            return hangs ? List.of("web") : List.of();
        }

        @Override
        public void remove(GroupEpoch of) {}
    }

    @Test
    void aLateStarterIsKilledAgainAndAddressesGo() throws Exception {
        var loopback = LoopbackMachine.in(home);
        var address = InetAddress.ofLiteral("127.0.1.50");
        loopback.addresses().add(new Addresses.Target(1, "lo"), address, 1);
        var machine = new Stubborn(loopback.addresses(), 2);
        var steps = new ArrayList<TeardownStep>();
        assertThat(TeardownWorker.tearDown(machine, BootClock.now() + 5_000_000_000L, steps))
                .isEqualTo(StopResult.stopped());
        assertThat(machine.kills).isEqualTo(3);
        assertThat(loopback.addresses().marked()).isEmpty();
        assertThat(steps.getLast().what()).isEqualTo("verify");
    }

    @Test
    void whatAKillMissedIsKilledAgain() throws Exception {
        var machine = new Stubborn(LoopbackMachine.in(home).addresses(), 0);
        machine.escaping = 3;
        assertThat(TeardownWorker.tearDown(machine, BootClock.now() + 5_000_000_000L, new ArrayList<>()))
                .isEqualTo(StopResult.stopped());
        assertThat(machine.kills).isEqualTo(3);
    }

    @Test
    void whatIsNotGoneInTimeIsReportedForTheSelfFence() throws Exception {
        var machine = new Stubborn(LoopbackMachine.in(home).addresses(), Integer.MAX_VALUE);
        var fenced = new CompletableFuture<String>();
        var lease = new LeaseGrant();
        var executor = new GuardExecutor(machine, Profile.LAN, lease, new Reaper(_ -> {}), home, home.resolve("run"),
                new LeaseFiles(home, lease, _ -> {}), _ -> {}, FencingMechanisms.NONE, _ -> {});
        var teardown = new TeardownWorker(machine, executor,
                _ -> fenced.completeExceptionally(new AssertionError("verified")),
                fenced::complete);
        teardown.begin(new TeardownWorker.Loss(3, LeaseLossReason.NO_QUORUM, "a test", BootClock.now(), 50_000_000));
        assertThat(fenced.get(scaled(10), TimeUnit.SECONDS)).contains(
                "incarnation 3 (a test) was not torn down within 50 ms",
                "orders.7/web is busy");
    }

    /// A process that not even a kill ends, which cannot be made here for real: a seam of the machine stands for it.
    @Test
    @Tag("thorough")
    void whatHangsIsNeverReleasedAndFencesTheNodeIfThatIsMoreThanAKill() throws Exception {
        var machine = new Stubborn(LoopbackMachine.in(home).addresses(), 0);
        var lease = new LeaseGrant();
        lease.until(1, Long.MAX_VALUE);
        var fenced = new CompletableFuture<String>();
        for (var fence : List.of(new FencingMechanisms(fenced::complete, false, true, false),
                new FencingMechanisms(fenced::complete, true, true, false))) {
            machine.hangs = true;
            var executor = new GuardExecutor(machine, Profile.LAN, lease, new Reaper(_ -> {}), home,
                    home.resolve("run"), new LeaseFiles(home, lease, _ -> {}), _ -> {}, fence, _ -> {});
            assertThat(ask(executor, new HandsRequest.Open(ORDERS))).isEqualTo(new HandsAnswer.Done());
            assertThat(refusal(ask(executor, new HandsRequest.Close(ORDERS)))).isEqualTo(HandsReason.NOT_STOPPED);
            assertThat(refusal(ask(executor, new HandsRequest.Kill(ORDERS, "web")))).isEqualTo(HandsReason.NOT_STOPPED);
            assertThat(fenced).isNotDone();
            var last = ask(executor, new HandsRequest.Fence(ORDERS, "web"));
            if (!fence.reboots()) {
                assertThat(refusal(last)).isEqualTo(HandsReason.NOT_STOPPED);
            } else {
                assertThat(fenced.join()).isEqualTo(
                        "group 'orders' epoch 7 is not stopped: resource 'web' still has processes");
            }
            machine.hangs = false;
            assertThat(refusal(ask(executor, new HandsRequest.Fence(ORDERS, "web"))))
                    .isEqualTo(HandsReason.NOT_RUNNING);
            assertThat(ask(executor, new HandsRequest.Close(ORDERS))).isEqualTo(new HandsAnswer.Done());
        }
    }

    private static final Claim ORDERS = new Claim(1, "orders", 7);

    private static HandsAnswer ask(GuardExecutor executor, HandsRequest.Claimed request) throws Exception {
        var answer = new CompletableFuture<HandsAnswer>();
        executor.perform(request, answer::complete);
        return answer.get(scaled(20), TimeUnit.SECONDS);
    }

    private static HandsReason refusal(HandsAnswer answer) {
        return ((HandsAnswer.Refused) answer).reason();
    }

    @Test
    void thePauseBetweenPassesGrowsButEndsAtTheDeadline() {
        assertThat(TeardownWorker.pauseNanos(0, 100_000_000)).isEqualTo(500_000);
        assertThat(TeardownWorker.pauseNanos(50_000_000, 50_000_000)).isEqualTo(5_000_000);
        assertThat(TeardownWorker.pauseNanos(99_000_000, 1_000_000)).isEqualTo(1_000_000);
    }
}
