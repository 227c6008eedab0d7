package io.fci.guard;

import io.fci.guard.executor.GuardExecutor;
import io.fci.guard.executor.TeardownWorker;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.host.Freezers;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Machine;
import io.fci.guard.host.RefusedException;
import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.lease.OpenGroup;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Child;
import io.fci.guard.linux.Launch;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Profile;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The whole teardown on a group of its own, at the start: the first calls into the C library cost a cold virtual machine
/// up to 37 ms, which must not be paid within a reaction time of 100. Also proves that this kernel does what the guard
/// relies on, before a lease is taken.
final class TeardownRehearsal {
    private static final GroupEpoch GROUP = new GroupEpoch("rehearsal", 1);
    private static final int COLD_ROUNDS = 2;
    private static final int TERM = 15;
    private static final int TAKEOVERS = 5;
    /// On the loopback interface, which no other machine can see.
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("127.201.77.9");
    private static final long PATIENCE_NANOS = 5_000_000_000L;

    private final Machine machine;
    private final Reaper reaper;

    TeardownRehearsal(Machine machine, Reaper reaper) {
        this.machine = machine;
        this.reaper = reaper;
    }

    void warmUp() throws IOException {
        for (int round = 0; round < COLD_ROUNDS; round++) {
            once();
        }
    }

    /// A sentence if a warm teardown took more than half of what the profile allows.
    Optional<String> time(Profile profile) throws IOException {
        long took = once();
        return took > profile.reactionNanos() / 2
                ? Optional.of("the teardown self-test took " + took / 1_000_000 + " ms of the "
                        + profile.reactionNanos() / 1_000_000 + " ms that profile " + profile.word() + " allows")
                : Optional.empty();
    }

    private long once() throws IOException {
        machine.processes().open(GROUP);
        stop("asked");
        start("killed", _ -> {});
        if (machine.freezers().isPresent()) {
            freeze(machine.freezers().get());
        }
        address();
        long start = BootClock.now();
        var result = TeardownWorker.tearDown(machine, start + PATIENCE_NANOS, new ArrayList<>());
        if (result instanceof StopResult.NotStopped(var problem)) {
            throw new IOException("the teardown self-test failed: " + problem);
        }
        return BootClock.now() - start;
    }

    /// The group stays frozen, as it is when a suspension ends in a teardown.
    private static void freeze(Freezers freezers) throws IOException {
        freezers.thaw(GROUP);
        freezers.freeze(GROUP);
        await("a test process did not freeze", () -> freezers.isFrozen(GROUP));
        freezers.warmUp(GROUP);
        freezers.usesIoUring(GROUP);
        freezers.isFreeOfIoUring(GROUP);
        freezers.isQuiet(GROUP);
        freezers.isEmptyExcept(Set.of(GROUP));
        freezers.killSpawnedWhileFrozen(GROUP);
        freezers.killUngrouped();
    }

    private Child start(String resource, Consumer<Child.Ending> ended) throws IOException {
        var command = machine.processes().joining(GROUP, resource, List.of("/bin/sleep", "60"));
        var child = new Launch(command, List.of("PATH=/usr/bin:/bin"), Optional.empty(), Optional.empty()).start();
        reaper.watch(child, ended);
        await("a test process did not join its cgroup", () -> machine.processes().running(GROUP, resource));
        return child;
    }

    /// As a planned move does it.
    private void stop(String resource) throws IOException {
        var ended = new CompletableFuture<Child.Ending>();
        start(resource, ended::complete).signal(TERM);
        await("a test process did not exit on SIGTERM", ended::isDone);
        machine.processes().kill(GROUP, resource);
        machine.processes().remove(GROUP, resource);
    }

    private void address() throws IOException {
        try {
            var target = machine.addresses().target(ADDRESS, 8, Optional.of("lo"));
            synchronized (machine.addresses()) {
                machine.addresses().add(target, ADDRESS, 1);
            }
        } catch (RefusedException e) {
            throw new IOException("the self-test's address was refused: " + e.getMessage(), e);
        }
        if (!machine.addresses().has(ADDRESS)) {
            throw new IOException(
                    "this kernel does not keep address marks, which the guard needs to find what a previous guard"
                            + " left behind");
        }
    }

    /// The requests of a takeover, for a group that no cluster can have: the first run costs a cold virtual machine
    /// 30 ms, for which the clients of the first group would wait. Runs before the lease thread exists, which alone
    /// grants the lease afterwards.
    static void takeover(GuardExecutor executor, LeaseGrant lease) throws IOException {
        try {
            for (int epoch = 1; epoch <= TAKEOVERS; epoch++) {
                lease.until(1, BootClock.now() + PATIENCE_NANOS);
                var claim = new Claim(1, "REHEARSAL", epoch);
                ask(executor, new HandsRequest.OpenAndStart(new HandsRequest.Open(claim),
                        List.of(new HandsRequest.AddAddress(claim, "ip", ADDRESS, 8, Optional.empty(), true, 2, 10))));
                ask(executor, new HandsRequest.Tickle(claim, "ip", ADDRESS,
                        List.of(new HandsRequest.Tickle.Peer(0, ADDRESS, 0))));
                ask(executor, new HandsRequest.CheckAddress(claim, "ip", ADDRESS));
                ask(executor, new HandsRequest.RemoveAddress(claim, "ip", ADDRESS, true));
                ask(executor, new HandsRequest.Close(claim));
            }
            suspension(executor, new Claim(1, "REHEARSAL", TAKEOVERS + 1));
        } finally {
            lease.withdraw();
        }
    }

    /// The effects that have a deadline. The others would touch the gate.
    private static void suspension(GuardExecutor executor, Claim claim) throws IOException {
        var events = new ConcurrentLinkedQueue<MachineEvent>();
        executor.reportTo(events::add);
        ask(executor, new HandsRequest.Open(claim));
        executor.apply(new MachineEffect.HoldRequests(BootClock.now()));
        executor.groups().list().forEach(OpenGroup::killAtExpiry);
        if (executor.groups().supportsSuspension()) {
            executor.apply(new MachineEffect.Freeze(claim));
            executor.apply(new MachineEffect.VerifyFreeze(0, List.of(claim)));
            await("the freeze self-test did not finish",
                    () -> events.contains(new MachineEvent.FreezeVerified(0, List.of(claim))));
            executor.apply(new MachineEffect.Thaw(claim));
        }
        executor.apply(new MachineEffect.KillGroup(claim, GroupStopReason.NOT_SUSPENDABLE));
        await("the kill self-test did not finish",
                () -> events.stream().anyMatch(MachineEvent.Stopped.class::isInstance));
    }

    private static void ask(GuardExecutor executor, HandsRequest.Claimed request) throws IOException {
        var answer = new CompletableFuture<HandsAnswer>();
        executor.perform(request, answer::complete);
        await("the takeover self-test did not finish", answer::isDone);
        var last = answer.join() instanceof HandsAnswer.Steps(var steps) ? steps.getLast().answer() : answer.join();
        if (last instanceof HandsAnswer.Refused refused) {
            throw new IOException("the takeover self-test failed: " + refused.sentence());
        }
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private static void await(String otherwise, Condition condition) throws IOException {
        long end = BootClock.now() + PATIENCE_NANOS;
        while (!condition.holds()) {
            if (BootClock.now() > end) {
                throw new IOException(otherwise + " within 5 s");
            }
            LockSupport.parkNanos(500_000);
        }
    }
}
