package io.fci.guard.executor;

import io.fci.guard.executor.address.AddressHands;
import io.fci.guard.executor.address.AddressWatch;
import io.fci.guard.executor.address.TunnelHands;
import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.CleanupFiles;
import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.executor.ownership.Deeds;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.Ledger;
import io.fci.guard.executor.ownership.Permission;
import io.fci.guard.executor.ownership.SecretValues;
import io.fci.guard.executor.probe.Needs;
import io.fci.guard.executor.probe.ResourceProbes;
import io.fci.guard.executor.process.Examinations;
import io.fci.guard.executor.process.LastWords;
import io.fci.guard.executor.process.Lookout;
import io.fci.guard.executor.process.OutputFiles;
import io.fci.guard.executor.process.ProcessHands;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.executor.service.Completed;
import io.fci.guard.executor.service.Services;
import io.fci.guard.executor.service.TimeoutExtensions;
import io.fci.guard.host.Check;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.Machine;
import io.fci.guard.host.Processes;
import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Child;
import io.fci.guard.linux.Signalable;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Kept;
import io.fci.guard.protocol.ProbeRequest;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Steering;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.protocol.ToGuard;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Does what the daemon asks, each request on a thread of a bounded pool, so that a probe of the wire delays nothing else.
public final class GuardHands {
    /// Most of them wait for answers from the wire when a node takes over hundreds of addresses: 50 ms for each.
    private static final int THREADS = 128;
    /// For files that do not answer. Disks that have to turn first do so within that time, and the daemon waits for longer.
    private static final long PATIENCE_NANOS = 10_000_000_000L;
    /// Who look for what groups need. When all of these stand still, nobody knows what else is here.
    private static final int LOOKING_FOR_NEEDS = 8;
    /// More than the resources of a big node at once; who is refused waits for a second.
    private static final int WAITING = 2_048;

    /// Three times within the shortest life of an address.
    private static final long KEEP_MILLIS = 500;
    private static final long BOUND_MILLIS = 1_000;
    private static final long SHORTEN_MILLIS = 100;
    private static final long EXTENSIONS_MILLIS = 100;
    private static final long SETTLE_PAUSE_NANOS = 2_000_000;
    private static final long REST_MILLIS = 5_000;

    private static final int TERM = 15;
    private static final int KILL = 9;

    private final Permission permission;
    private final Reaper reaper;
    private final LeaseFiles leaseFiles;
    private final Consumer<ToDaemon> events;
    private final Log log;
    private final Optional<Consumer<String>> fence;
    private final Ledger ledger = new Ledger();
    private final PendingStarts starts = new PendingStarts();
    private final Deeds deeds;
    private final ProcessHands processHands;
    private final Processes processes;
    private final CleanupRecords records;
    private final Undoings undoings;
    private final Services services;
    private final Examinations examinations;
    private final AddressHands addressHands;
    private final TunnelHands tunnelHands;
    private final DaemonChange daemonChange;
    private final Needs needs;
    private final ResourceProbes probes;
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(WAITING),
            Thread.ofPlatform().daemon().stackSize(Chores.HAND_STACK_BYTES).name("hand-", 0).factory());

    /// `events` must not block.
    /// @param profile by which this guard holds its lease
    /// @param fence ends what a kill does not end, with the whole machine, and does not return; empty: nothing does
    public GuardHands(Machine machine, Profile profile, Permission permission, Reaper reaper, Path data, Path run,
            LeaseFiles leaseFiles, Consumer<ToDaemon> events, Optional<Consumer<String>> fence,
            Log log) throws IOException {
        // Each would be started by a request, which would wait for it.
        pool.prestartAllCoreThreads();
        this.fence = fence;
        this.permission = permission;
        this.reaper = reaper;
        this.leaseFiles = leaseFiles;
        this.events = events;
        this.log = log;
        var chores = new Chores(log);
        var outputs = new OutputFiles(data, log);
        var words = new LastWords(run, log);
        this.deeds = new Deeds(machine.processes(), machine.addresses(), ledger);
        this.processHands = new ProcessHands(machine.processes(), deeds, outputs,
                new Lookout(2 * THREADS, THREADS / 2, PATIENCE_NANOS));
        this.examinations = new Examinations(machine.processes(), processHands, words, reaper, chores, pool);
        var extensions = new TimeoutExtensions(run, events, log);
        this.processes = machine.processes();
        this.records = new CleanupRecords(new CleanupFiles(run), log);
        this.undoings = new Undoings(records, machine.undoing(), examinations, extensions, chores);
        this.services = new Services(processes, processHands, reaper, chores, records, extensions, run, events, log);
        this.addressHands = new AddressHands(machine.addresses(), deeds, chores, lifetimeSeconds(profile), log);
        this.tunnelHands = new TunnelHands(machine.tunnels(), addressHands, processHands, deeds);
        this.daemonChange = new DaemonChange(ledger, deeds, records, log);
        this.needs = new Needs(machine.processes(), machine.addresses(), reaper,
                new Lookout(LOOKING_FOR_NEEDS, 1, PATIENCE_NANOS));
        this.probes = new ResourceProbes(machine, examinations, chores, leaseFiles, reaper, PATIENCE_NANOS);
        chores.every(KEEP_MILLIS, "keeper", this::keepAddresses);
        chores.every(BOUND_MILLIS, "outputs", () -> outputs.tidy(this::isHere));
        chores.every(SHORTEN_MILLIS, "words", words::shorten);
        chores.every(EXTENSIONS_MILLIS, "extensions", extensions::report);
        chores.every(REST_MILLIS, "rest", machine.addresses()::rest);
        new AddressWatch(machine.addresses(), ledger, events,
                links -> forEachOpen((open, check) -> addressHands.announceOn(links, open, check)), log).start();
    }

    private boolean isHere(String group) {
        return ledger.all().keySet().stream().anyMatch(of -> of.group().equals(group));
    }

    /// For the guard itself, whom nobody replaces.
    public void perform(HandsRequest.Claimed request, Consumer<HandsAnswer> reply) {
        perform(request, () -> {}, reply);
    }

    /// Called by the connection's reader: queues the request. `reply` is called once, on another thread or this one, and
    /// must not block.
    ///
    /// @param commands refuses when whoever asked commands no longer: it may be long until the request has its turn
    public void perform(HandsRequest.Claimed request, Check commands, Consumer<HandsAnswer> reply) {
        daemonChange.begins(request);
        var start = starts.arrived(request);
        Check wanted = start.isPresent() ? start.get() : () -> {};
        var finish = reply.andThen(_ -> start.ifPresent(PendingStarts.Start::answered));
        queue(request.claim().toString(), finish, () -> act(request, commands, wanted, finish));
    }

    /// What the next daemon will need. Called by the connection's reader.
    public void keep(ToGuard.Keep word) {
        daemonChange.keep(word);
    }

    /// What runs here is the daemon's that asks. Called and answered like [#perform].
    ///
    /// @param done it knows all of it
    public void takeOver(HandsRequest.TakeOver request, Check commands, Consumer<HandsAnswer> reply, Runnable done) {
        queue("incarnation " + request.incarnation(), reply, () -> {
            Check check = () -> {
                permission.check(request.incarnation());
                commands.now();
            };
            check.now();
            if (request.from() == 0) {
                long end = BootClock.now() + DaemonChange.SETTLE_NANOS;
                while (!daemonChange.settle(request.incarnation(), BootClock.now() >= end, check)) {
                    LockSupport.parkNanos(SETTLE_PAUSE_NANOS);
                }
                ledger.all().forEach(this::killHealthChecks);
            }
            var answer = daemonChange.page(request);
            if (!answer.more()) {
                done.run();
            }
            reply.accept(answer);
        });
    }

    /// The next daemon runs its own.
    private void killHealthChecks(GroupEpoch of, Ledger.Open open) {
        for (var resource : open.mains().keySet()) {
            try {
                processes.endExamination(of, resource);
            } catch (IOException e) {
                log.warn("Cannot kill a health check", "group", of.group(), "epoch", of.epoch(), "resource", resource,
                        "error", e);
            }
        }
    }

    /// Asks the wire about an address of which nothing is known here. Called and answered like [#perform].
    public void probe(HandsRequest.Probe request, Consumer<HandsAnswer> reply) {
        ask(request.address(), reply, () -> {
            addressHands.probe(request);
            return new HandsAnswer.Done();
        });
    }

    /// Asks the wire and the kernel where an address is. Called and answered like [#perform].
    public void look(HandsRequest.Look request, Consumer<HandsAnswer> reply) {
        ask(request.address(), reply, () -> addressHands.look(request));
    }

    /// Looks whether this machine has something that is needed to run a group. Called and answered like [#perform].
    public void look(HandsRequest.Need request, Consumer<HandsAnswer> reply) {
        queue(request.name(), reply, () -> {
            needs.require(request);
            reply.accept(new HandsAnswer.Done());
        });
    }

    /// Probes a resource. Called and answered like [#perform].
    public void inspect(ProbeRequest request, Consumer<HandsAnswer> reply) {
        queue("a probe", reply, () -> probes.answer(request, reply));
    }

    private interface Question {
        HandsAnswer answer() throws IOException, RefusedException;
    }

    private void ask(InetAddress about, Consumer<HandsAnswer> reply, Question question) {
        try {
            pool.execute(() -> {
                try {
                    reply.accept(question.answer());
                } catch (RefusedException e) {
                    reply.accept(e.answer());
                } catch (IOException | RuntimeException e) {
                    reply.accept(new HandsAnswer.Refused(HandsReason.SYSTEM, "probing for "
                            + about.getHostAddress() + ": " + e.getMessage(), Map.of()));
                }
            });
        } catch (RejectedExecutionException e) {
            reply.accept(busy());
        }
    }

    /// How long what runs for this ownership may still act. Answered at once: whoever asks waits for it before each step.
    public HandsAnswer left(Claim claim) {
        try {
            ledger.get(new GroupEpoch(claim.group(), claim.epoch()));
            return new HandsAnswer.Left(Steering.within(permission.left(claim.incarnation())));
        } catch (RefusedException e) {
            return e.answer();
        }
    }

    private static HandsAnswer busy() {
        return new HandsAnswer.Refused(HandsReason.BUSY,
                WAITING + " requests are already waiting for the guard; try again", Map.of());
    }

    /// Asks every main process to end, in no order: for when there is nobody who knows one.
    public void askMains() {
        try {
            deeds.signalMains(TERM);
        } catch (IOException e) {
            log.warn("Cannot send SIGTERM to a main process", "error", e.getMessage());
        }
    }

    /// Whether any main process is still there.
    public boolean hasMains() {
        return deeds.anyMain();
    }

    /// Takes back what programs did to this machine beyond their processes, which have to be gone, and returns when that is done; or what
    /// is not, in words.
    public String undoAll() {
        return undoings.all(leaseFiles::path, deeds::isConclusive);
    }

    boolean hasUndoings() {
        return !records.isEmpty();
    }

    /// On what is open here.
    Deeds deeds() {
        return deeds;
    }

    /// The teardown has verified that nothing is left of anything.
    void forgetOpen() {
        leaseFiles.endAll();
        ledger.forgetOpen();
    }

    private interface Request {
        void perform() throws IOException, RefusedException, TimeoutException, InterruptedException;
    }

    private void queue(String about, Consumer<HandsAnswer> reply, Request request) {
        try {
            pool.execute(() -> answer(about, reply, request));
        } catch (RejectedExecutionException e) {
            reply.accept(busy());
        }
    }

    private void answer(String about, Consumer<HandsAnswer> reply, Request request) {
        try {
            request.perform();
        } catch (RefusedException e) {
            reply.accept(e.answer());
        } catch (IOException e) {
            reply.accept(new HandsAnswer.Refused(HandsReason.SYSTEM, describe(e), Map.of()));
        } catch (TimeoutException e) {
            reply.accept(new HandsAnswer.Refused(HandsReason.BUSY, e.getMessage(), Map.of()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reply.accept(new HandsAnswer.Refused(HandsReason.BUSY, "the guard is stopping", Map.of()));
        } catch (RuntimeException e) {
            // A fault of ours in one request must not end every group of the node.
            log.error("Request failed with an internal error", "subject", about, "error", e);
            reply.accept(new HandsAnswer.Refused(HandsReason.SYSTEM, about + ": " + e, Map.of()));
        }
    }

    private void act(HandsRequest.Claimed request, Check commands, Check wanted, Consumer<HandsAnswer> reply)
            throws IOException, RefusedException, TimeoutException, InterruptedException {
        var of = new GroupEpoch(request.claim().group(), request.claim().epoch());
        Check check = () -> {
            permission.check(request.claim().incarnation());
            ledger.refuseReleased(of);
            wanted.now();
        };
        check.now();
        commands.now();
        switch (request) {
            case HandsRequest.Open _ -> {
                deeds.open(of, request.claim().incarnation(), check);
                leaseFiles.open(of, request.claim().incarnation());
                reply.accept(new HandsAnswer.Done());
            }
            case HandsRequest.Close _ -> {
                close(of, commands, check);
                reply.accept(new HandsAnswer.Done());
            }
            case HandsRequest.Spawn spawn -> within(of, commands, open -> spawn(of, open, spawn, () -> {
                // A start may wait for storage for longer than a new daemon waits for it.
                commands.now();
                check.now();
            }, reply));
            case HandsRequest.Listen listen -> within(of, commands, open -> services.listen(open, listen, reply));
            case HandsRequest.Examine examine ->
                within(of, commands, open -> examinations.begin(of, open, examine, leaseFiles.path(of), check, reply));
            case HandsRequest.Hide hide -> within(of, commands, open -> reply.accept(new HandsAnswer.Said(true,
                    open.secrets().getOrDefault(hide.resource(), SecretValues.NONE).hide(hide.text()))));
            case HandsRequest.Undo undo -> within(of, commands, open -> {
                processHands.awaitLaunch(of, undo.resource());
                // What may still be doing it is ended first.
                var main = open.mains().get(undo.resource());
                if (main != null && !(main instanceof Completed program && program.isDone())) {
                    processHands.interrupt(of, open, undo.resource(), check);
                }
                undoings.undo(of, undo, leaseFiles.path(of), check, reply);
            });
            case HandsRequest.OpenTunnel tunnel -> within(of, commands, open -> {
                var child = tunnelHands.open(of, open, tunnel, check);
                reply.accept(new HandsAnswer.Spawned(child.pid()));
                reaper.watch(child, ending -> ended(of, tunnel.resource(), open, child, child.pid(), ending));
            });
            case HandsRequest.Signal signal -> within(of, commands, open -> {
                deeds.signal(open, signal.resource(), signal.signo(), check);
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.Kill kill -> within(of, commands, open -> {
                processHands.kill(of, open, kill.resource(), check);
                deeds.removeAddresses(open, kill.resource());
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.AddAddress add -> within(of, commands, open -> {
                addressHands.add(open, add, check);
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.SetRoutes set -> within(of, commands, open -> reply.accept(
                    new HandsAnswer.Checked(addressHands.setRoutes(open, set.resource(), set.routes(), check))));
            case HandsRequest.RemoveAddress remove -> within(of, commands, open -> {
                addressHands.remove(open, remove, check);
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.Fence last -> within(of, commands, open -> {
                fence(of, open, last.resource());
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.ConfirmAddress ask -> within(of, commands, open -> {
                addressHands.confirm(open, ask);
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.Announce announce -> within(of, commands, open -> {
                addressHands.announce(open, announce, check);
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.Tickle tickle -> within(of, commands, open -> {
                addressHands.tickle(open, tickle, check);
                reply.accept(new HandsAnswer.Done());
            });
            case HandsRequest.CheckAddress look -> within(of, commands, open -> reply.accept(
                    new HandsAnswer.Checked(addressHands.present(open, look.resource(), look.address()))));
        }
    }

    private void spawn(GroupEpoch of, Ledger.Open open, HandsRequest.Spawn spawn, Check check,
            Consumer<HandsAnswer> reply) throws IOException, RefusedException {
        switch (spawn.beginning()) {
            case HandsRequest.Started() -> {
                var child = processHands.spawn(of, open, spawn, leaseFiles.path(of), it -> it, check);
                // Answered before it is watched, so that nobody hears of the end before the beginning.
                reply.accept(new HandsAnswer.Spawned(child.pid()));
                reaper.watch(child, processHands.afterEscapeCheck(of, spawn.resource(),
                        ending -> ended(of, spawn.resource(), open, child, child.pid(), ending)));
            }
            case HandsRequest.Notified how -> services.start(of, open, spawn, how, leaseFiles.path(of), check, reply,
                    (service, ending) -> ended(of, spawn.resource(), open, service, service.pid(), ending));
            case HandsRequest.Forked how -> services.start(of, open, spawn, how, leaseFiles.path(of), check, reply,
                    (service, ending) -> ended(of, spawn.resource(), open, service, service.pid(), ending));
            case HandsRequest.Attending how -> services.start(of, open, spawn, how, leaseFiles.path(of), check, reply,
                    (service, ending) -> ended(of, spawn.resource(), open, service, service.pid(), ending));
            case HandsRequest.Completed how -> services.start(of, open, spawn, how, leaseFiles.path(of), check, reply,
                    (service, ending) -> ended(of, spawn.resource(), open, service, service.pid(), ending));
        }
    }

    private interface Work {
        void in(Ledger.Open open) throws IOException, RefusedException;
    }

    private void within(GroupEpoch of, Check commands, Work work)
            throws IOException, RefusedException, TimeoutException, InterruptedException {
        var open = ledger.get(of);
        if (!open.lock().readLock().tryLock(5, TimeUnit.SECONDS)) {
            throw new TimeoutException(of + " is being closed");
        }
        try {
            // Closed while this waited for the lock: get refuses. Or the next daemon has taken over.
            commands.now();
            work.in(ledger.get(of));
        } finally {
            open.lock().readLock().unlock();
        }
    }

    private void close(GroupEpoch of, Check commands, Check check)
            throws IOException, RefusedException, TimeoutException, InterruptedException {
        var open = ledger.find(of);
        if (open.isEmpty()) {
            deeds.close(of, check);
            return;
        }
        var lock = open.get().lock().writeLock();
        if (!lock.tryLock(5, TimeUnit.SECONDS)) {
            throw new TimeoutException("an action is still in progress for " + of);
        }
        try {
            deeds.release(of, records, commands, check);
            leaseFiles.end(of);
        } finally {
            lock.unlock();
        }
    }

    private void fence(GroupEpoch of, Ledger.Open open, String resource) throws IOException, RefusedException {
        var left = deeds.left(of, open, resource)
                .or(() -> records.find(of, resource).map(CleanupRecords.Entry::describe));
        if (left.isEmpty()) {
            throw new RefusedException(HandsReason.NOT_RUNNING, "nothing of resource '" + resource + "' of " + of
                    + " is left", Map.of("resource", resource));
        }
        if (fence.isEmpty()) {
            throw Deeds.notStopped(of, left.get() + ", and this node is not configured to reboot when a kill fails",
                    resource);
        }
        fence.get().accept(of + " is not stopped: " + left.get());
    }

    /// @param pid by which whoever had it started knows it
    private void ended(GroupEpoch of, String resource, Ledger.Open open, Signalable main, int pid,
            Child.Ending ending) {
        // Read before anybody may remove its place.
        int status = ending.signal() == KILL && processHands.lackedMemory(of, resource)
                ? ToDaemon.Exited.NO_MEMORY
                : ending.status();
        // Before it is gone from there, so that the next daemon finds it running or hears how it ended.
        open.last().computeIfPresent(resource, (_, last) -> last.pid() == pid
                ? new Kept.Main(pid, true, status, ending.signal())
                : last);
        open.mains().remove(resource, main);
        events.accept(new ToDaemon.Exited(of.group(), of.epoch(), resource, pid, status, ending.signal()));
    }

    /// The lease in whole seconds, which is the kernel's grain, and one more: a coarse wall behind the guard's own deadline.
    public static int lifetimeSeconds(Profile profile) {
        return Math.toIntExact(Math.ceilDiv(profile.leaseNanos(), 1_000_000_000L)) + 1;
    }

    private void keepAddresses() {
        forEachOpen(addressHands::keep);
    }

    /// Tells the network again where every address of this node is.
    public void announceAgain() {
        forEachOpen(addressHands::announceAgain);
    }

    private void forEachOpen(BiConsumer<Ledger.Open, Check> what) {
        ledger.all().forEach((of, open) -> what.accept(open, () -> {
            permission.check(open.incarnation());
            ledger.refuseReleased(of);
        }));
    }

    private static String describe(IOException e) {
        return e.getClass() == IOException.class || e instanceof SystemCallException || e.getMessage() == null
                ? String.valueOf(e.getMessage())
                : e.getClass().getSimpleName().replace("Exception", "") + ": " + e.getMessage();
    }
}
