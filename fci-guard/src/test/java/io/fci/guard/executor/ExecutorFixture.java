package io.fci.guard.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.Requester;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.host.Machine;
import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.linux.BootClock;
import io.fci.guard.log.LogEntry;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.testbed.Deadline;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// A real executor. The test plays the lease thread and the daemon, and can move the lease's clock forward.
final class ExecutorFixture {
    static final int TIMEOUT_MILLIS = 60_000;
    static final long SECOND = 1_000_000_000L;
    static final long LEASE_NANOS = 3_600 * SECOND;

    final LeaseGrant lease;
    final GuardExecutor executor;
    final List<ToDaemon> toDaemon = new CopyOnWriteArrayList<>();
    final List<MachineEvent> events = new CopyOnWriteArrayList<>();
    final List<LogEntry> logged = new CopyOnWriteArrayList<>();
    volatile CompletableFuture<String> fenced = new CompletableFuture<>();
    /// Runs whenever the lease's clock is read.
    volatile Runnable onClock = () -> {};
    /// The number of the latest suspension.
    long suspension;
    private final AtomicLong skipped = new AtomicLong();
    private final Machine machine;
    private final Path run;
    private long incarnation;

    ExecutorFixture(Machine machine, Path run, boolean reboots, boolean launcher, boolean watchdog) throws IOException {
        this.machine = machine;
        this.run = run;
        lease = new LeaseGrant(() -> {
            onClock.run();
            return BootClock.now() + skipped.get();
        });
        executor = new GuardExecutor(machine, Profile.RELAXED, lease, new Reaper(logged::add), run, run,
                new LeaseFiles(run, lease, logged::add), toDaemon::add,
                new FencingMechanisms(why -> fenced.complete(why), reboots, launcher, watchdog), logged::add);
        executor.reportTo(events::add);
    }

    void clearRecords() {
        toDaemon.clear();
        events.clear();
        logged.clear();
        fenced = new CompletableFuture<>();
        onClock = () -> {};
    }

    /// Begins the next incarnation.
    long acquire() {
        incarnation++;
        renew();
        return incarnation;
    }

    void renew() {
        lease.until(incarnation, lease.now() + LEASE_NANOS);
    }

    void skip(long nanos) {
        skipped.addAndGet(nanos);
    }

    /// The deadline passes, and the lease thread has not noticed.
    void expire() {
        skip(Math.max(0, lease.state().deadlineNanos() - lease.now()));
    }

    void hold() {
        executor.apply(new MachineEffect.HoldRequests(lease.now()));
        suspension++;
    }

    /// The effects of an expiry, in the lease thread's order.
    void suspend(Claim... groups) {
        lease.until(incarnation, lease.now());
        hold();
        for (var group : groups) {
            executor.apply(new MachineEffect.Freeze(group));
        }
        executor.apply(new MachineEffect.KillStrays());
        machine.gate().close();
        executor.apply(new MachineEffect.RemoveAddresses());
        executor.apply(new MachineEffect.VerifyFreeze(suspension, List.of(groups)));
    }

    void restore() throws Exception {
        renew();
        executor.apply(new MachineEffect.Restore(suspension));
        await(new MachineEvent.Restored(suspension));
    }

    void release(Claim... groups) {
        for (var group : groups) {
            executor.apply(new MachineEffect.Thaw(group));
        }
        executor.apply(new MachineEffect.ReleaseRequests());
    }

    void resume(Claim... groups) throws Exception {
        restore();
        release(groups);
    }

    /// Ends the incarnation as the lease thread does.
    void tearDown() throws Exception {
        lease.withdraw();
        until("everything has stopped", () -> executor.stops().clearAll(_ -> {}).isStopped());
        assertThat(executor.runStopActions()).isEqualTo(StopResult.stopped());
        executor.forgetEpochs();
    }

    CompletableFuture<HandsAnswer> send(HandsRequest request, Requester from) {
        var answer = new CompletableFuture<HandsAnswer>();
        executor.perform(request, from, answer::complete);
        return answer.orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    CompletableFuture<HandsAnswer> send(HandsRequest request) {
        return send(request, Requester.GUARD);
    }

    HandsAnswer succeed(HandsRequest request) {
        var answer = send(request).join();
        assertThat(answer).as("%s", request).isNotInstanceOf(HandsAnswer.Refused.class);
        return answer;
    }

    static HandsReason refusal(HandsAnswer answer) {
        assertThat(answer).isInstanceOf(HandsAnswer.Refused.class);
        return ((HandsAnswer.Refused) answer).reason();
    }

    static HandsRequest.Spawn program(Claim claim, String resource, HandsRequest.Beginning how, String... argv) {
        return new HandsRequest.Spawn(claim, resource, List.of(argv), Map.of(), Optional.empty(), Optional.empty(), how,
                HandsRequest.Terms.usual());
    }

    static HandsRequest.Spawn shell(Claim claim, String resource, String script) {
        return program(claim, resource, new HandsRequest.Started(), "/bin/sh", "-c", script);
    }

    void await(MachineEvent event) throws Exception {
        until(event.toString(), () -> events.contains(event));
    }

    void awaitHeld(int requests) throws Exception {
        until(requests + " requests are held", () -> executor.heldRequests() == requests);
    }

    boolean isVerified(Claim group) {
        return events.stream().anyMatch(event -> event instanceof MachineEvent.FreezeVerified(var number, var groups)
                && number == suspension && groups.contains(group));
    }

    static void until(String what, Callable<Boolean> holds) throws Exception {
        Deadline.until(what, TIMEOUT_MILLIS, holds);
    }

    Path file(String directory, Claim group) {
        return run.resolve(directory).resolve(group.group() + "." + group.epoch());
    }

    /// As a service maps it: the mapping outlives the file.
    LongSupplier mapLeaseFile(Claim group) throws IOException {
        try (var channel = FileChannel.open(file("leases", group))) {
            var memory = channel.map(FileChannel.MapMode.READ_ONLY, 0, 24)
                    .order(ByteOrder.nativeOrder());
            return () -> memory.getLong(8);
        }
    }
}
