package io.fci.sim;

import io.fci.consensus.codec.CodecException;
import io.fci.consensus.codec.MemoCodec;
import io.fci.core.reconcile.Memo;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.guard.executor.DaemonChange;
import io.fci.guard.executor.ownership.Authority;
import io.fci.guard.executor.ownership.Authorization;
import io.fci.guard.executor.ownership.AuthorizedSteps;
import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Kept;
import io.fci.guard.protocol.ToGuard;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/// The threads of one guard's hands: brings the real [AuthorizedSteps] to a modelled machine, each request on a thread of its own that may be
/// late between any two steps, also between the check and what it was for.
final class HandsTwin {
    private static final long CLOSING = 5 * Timeline.SECOND;
    private static final int TERM = 15;

    /// Empty: done.
    interface Reply extends BiConsumer<Optional<HandsReason>, Optional<Kernel.Process>> {
        default void done() {
            accept(Optional.empty(), Optional.empty());
        }

        default void no(HandsReason why) {
            accept(Optional.of(why), Optional.empty());
        }
    }

    private interface Step {
        void take() throws IOException, RefusedException;
    }

    private interface Work {
        void on(OpenEpoch open) throws IOException, RefusedException;
    }

    private final World world;
    private final Host host;
    private final GuardTwin guard;
    private final LeaseGrant permission;
    private final Authority authority;
    private final EpochTable ledger = new EpochTable();
    private final KernelCalls kernel;
    private final AuthorizedSteps steps;
    private final StopSteps stops;
    private final CleanupTwin cleanup;
    private final DaemonChange daemonChange;
    /// How many addresses are being added: whoever takes any away waits for that.
    private int adding;

    HandsTwin(World world, Host host, GuardTwin guard) {
        this.world = world;
        this.host = host;
        this.guard = guard;
        this.kernel = new KernelCalls(world, host);
        this.permission = new LeaseGrant(guard::now);
        this.authority = new Authority(permission, ledger, _ -> {});
        this.stops = new StopSteps(kernel, Optional.empty(), kernel, ledger);
        this.steps = new AuthorizedSteps(kernel, kernel, ledger, stops);
        this.cleanup = new CleanupTwin(world, host, guard.alive, stops);
        this.daemonChange = new DaemonChange(ledger, stops, cleanup.records, _ -> {});
    }

    void permit(long incarnation, long until) {
        permission.until(incarnation, until);
    }

    void withdraw() {
        permission.withdraw();
    }

    private Authorizer check(long incarnation, EpochKey of) {
        var by = guard.newest();
        return authority.forRequest(claim(incarnation, of), () -> guard.newest().equals(by), Optional.empty());
    }

    private static Claim claim(long incarnation, EpochKey of) {
        return new Claim(incarnation, of.group().value(), of.epoch());
    }

    private static void attempt(Reply reply, Step step) {
        try {
            step.take();
        } catch (RefusedException e) {
            reply.no(e.answer().reason());
        } catch (IOException e) {
            reply.no(HandsReason.SYSTEM);
        }
    }

    private void perform(long incarnation, EpochKey of, Reply reply, Step step) {
        var by = guard.newest();
        guard.alive.after(new Object(), world.dice.delay(100 * Timeline.MICRO, 30 * Timeline.MILLI),
                () -> attempt(reply, () -> {
                    authority.forRequest(claim(incarnation, of), () -> guard.newest().equals(by), Optional.empty())
                            .perform(step::take);
                }));
    }

    private void within(long incarnation, EpochKey of, Reply reply, Work work) {
        perform(incarnation, of, reply, () -> work.on(ledger.get(KernelCalls.epoch(of))));
    }

    /// Goes on after a while; nobody closes the epoch meanwhile.
    private void busy(OpenEpoch it, long nanos, Runnable then) {
        it.lock().readLock().lock();
        guard.alive.after(new Object(), nanos, () -> {
            it.lock().readLock().unlock();
            then.run();
        });
    }

    void open(long incarnation, EpochKey of, Reply reply) {
        perform(incarnation, of, reply, () -> {
            steps.open(claim(incarnation, of), GroupTerms.KILL_AT_EXPIRY, check(incarnation, of));
            reply.done();
        });
    }

    void spawn(long incarnation, EpochKey of, ResourceSpec spec, ResourceKind.Program program, Reply reply) {
        var resource = spec.name();
        within(incarnation, of, reply, it -> {
            steps.requireFree(it, resource.value());
            if (program.outlivesProcesses()) {
                var start = new HandsRequest.Spawn(claim(incarnation, of), resource.value(),
                        program.process().command(), Map.of(), Optional.empty(), Optional.empty());
                cleanup.records.add(KernelCalls.epoch(of), start, program.process().stopCommand(),
                        Math.toIntExact(spec.policy().stopTimeoutMillis()));
            }
            world.betweenCheckAndDeed(host);
            busy(it, world.dice.delay(60 * Timeline.MICRO, 3 * Timeline.MILLI), () -> {
                // Nothing but the place itself stands between this and a start that is late.
                if (!host.kernel.isOpen(of)) {
                    reply.no(HandsReason.SYSTEM);
                    return;
                }
                var process = new Kernel.Process(of, resource, program);
                it.mains().put(resource.value(), kernel.started(process));
                reply.accept(Optional.empty(), Optional.of(process));
                // The child joins its place by itself, also when its parent is frozen or dead by then.
                host.child(world.dice.delay(500 * Timeline.MICRO, host.profile.reactionNanos() / 6), process);
            });
        });
    }

    void ended(Kernel.Process process) {
        ledger.find(KernelCalls.epoch(process.of)).ifPresent(it -> it.mains().remove(process.resource.value(),
                new KernelCalls.Main(world, host, process)));
        guard.event(daemon -> daemon.monitor.exited(process));
    }

    // ---- what one daemon leaves to the next

    interface Found {
        void accept(Optional<HandsReason> refused, List<EpochKey> open, List<Left> left);
    }

    /// @param memo empty: its start or stop is unfinished
    /// @param process its main process, if that runs
    record Left(EpochKey key, ResourceName resource, Optional<Memo> memo, Optional<Kernel.Process> process) {}

    void keep(long incarnation, EpochKey of, ResourceName resource, Optional<Memo> memo) {
        daemonChange.keep(new ToGuard.Keep(claim(incarnation, of), resource.value(), memo.map(MemoCodec::encode)));
    }

    void takeOver(long incarnation, Found found) {
        var by = guard.newest();
        var check = authority.forTakeover(incarnation, () -> guard.newest().equals(by));
        guard.alive.after(new Object(), world.dice.delay(100 * Timeline.MICRO, 30 * Timeline.MILLI),
                () -> takeOver(incarnation, check, found, 0));
    }

    private void takeOver(long incarnation, Authorization check, Found found, long waited) {
        try {
            check.require();
            if (!daemonChange.settle(incarnation, adding == 0 && waited >= DaemonChange.SETTLE_NANOS, check)) {
                guard.alive.after(new Object(), Timeline.MILLI,
                        () -> takeOver(incarnation, check, found, waited + Timeline.MILLI));
                return;
            }
            var page = daemonChange.page(new HandsRequest.TakeOver(incarnation, 0));
            var left = new ArrayList<Left>();
            for (var kept : page.kept()) {
                left.add(left(kept));
            }
            found.accept(Optional.empty(), page.open().stream().map(HandsTwin::key).toList(), left);
        } catch (RefusedException e) {
            found.accept(Optional.of(e.answer().reason()), List.of(), List.of());
        } catch (IOException | CodecException e) {
            throw new IllegalStateException("a modelled guard can always list what runs", e);
        }
    }

    private static EpochKey key(Claim claim) {
        return KernelCalls.key(new GroupEpoch(claim.group(), claim.epoch()));
    }

    private Left left(Kept kept) throws RefusedException, CodecException {
        var key = key(kept.claim());
        return new Left(key, new ResourceName(kept.resource()),
                kept.memo().equals(Kept.UNFINISHED) ? Optional.empty() : Optional.of(MemoCodec.decode(kept.memo())),
                mainProcess(ledger.get(KernelCalls.epoch(key)), kept.resource()));
    }

    private static Optional<Kernel.Process> mainProcess(OpenEpoch it, String resource) {
        return Optional.ofNullable((KernelCalls.Main) it.mains().get(resource)).map(KernelCalls.Main::process);
    }

    /// Runs the recorded stop command, after it has killed a start that is still running.
    void undo(long incarnation, EpochKey of, ResourceName resource, Reply reply) {
        daemonChange.stopRequested(claim(incarnation, of), resource.value());
        Runnable stop = () -> cleanup.records.find(KernelCalls.epoch(of), resource.value()).ifPresentOrElse(
                entry -> cleanup.stop(entry, true, stopped -> reply
                        .accept(stopped ? Optional.empty() : Optional.of(HandsReason.SYSTEM), Optional.empty())),
                reply::done);
        within(incarnation, of, reply, it -> {
            if (mainProcess(it, resource.value()).filter(process -> !process.completed()).isPresent()) {
                killed(of, resource, it, (refused, _) -> refused.ifPresentOrElse(reply::no, stop),
                        host.clock.now() + CLOSING);
            } else {
                stop.run();
            }
        });
    }

    void signal(long incarnation, EpochKey of, ResourceName resource, Reply reply) {
        daemonChange.stopRequested(claim(incarnation, of), resource.value());
        within(incarnation, of, reply, it -> {
            steps.signal(it, resource.value(), TERM, check(incarnation, of));
            reply.done();
        });
    }

    void kill(long incarnation, EpochKey of, ResourceName resource, Reply reply) {
        daemonChange.stopRequested(claim(incarnation, of), resource.value());
        within(incarnation, of, reply, it -> killed(of, resource, it, reply, host.clock.now() + CLOSING));
    }

    private void killed(EpochKey of, ResourceName resource, OpenEpoch it, Reply reply, long end) {
        attempt(reply, () -> {
            stops.kill(it, resource.value());
            if (stops.isGone(it, resource.value())) {
                reply.done();
            } else if (host.clock.now() > end) {
                reply.no(HandsReason.NOT_STOPPED);
            } else {
                busy(it, Timeline.MILLI, () -> killed(of, resource, it, reply, end));
            }
        });
    }

    /// The wire is asked first, unless the last owner gave the address up; then the lease, then the kernel.
    void addAddress(long incarnation, EpochKey of, ResourceName resource, String ip, boolean ask, Reply reply) {
        var address = InetAddress.ofLiteral(ip);
        within(incarnation, of, reply, it -> {
            if (!steps.isMissing(it, resource.value(), address)) {
                reply.done();
                return;
            }
            busy(it, ask ? world.dice.between(0, 50 * Timeline.MILLI) : 0, () -> attempt(reply, () -> {
                if (ask && world.answers(host, ip)) {
                    reply.no(HandsReason.ADDRESS_IN_USE);
                    return;
                }
                steps.addAddress(it, resource.value(), address, KernelCalls.LINK, host.addressSeconds(),
                        check(incarnation, of));
                adding++;
                world.betweenCheckAndDeed(host);
                busy(it, world.dice.delay(30 * Timeline.MICRO, Timeline.MILLI), () -> {
                    adding--;
                    host.kernel.add(ip, new Kernel.Address(of, resource,
                            host.steered.now() + host.addressSeconds() * Timeline.SECOND));
                    reply.done();
                });
            }));
        });
    }

    void removeAddress(long incarnation, EpochKey of, ResourceName resource, String ip, Reply reply) {
        daemonChange.stopRequested(claim(incarnation, of), resource.value());
        within(incarnation, of, reply, it -> removed(it, resource, InetAddress.ofLiteral(ip), reply));
    }

    /// Adding one excludes it, too.
    private void removed(OpenEpoch it, ResourceName resource, InetAddress address, Reply reply) {
        if (adding > 0) {
            busy(it, 100 * Timeline.MICRO, () -> removed(it, resource, address, reply));
            return;
        }
        attempt(reply, () -> {
            stops.removeAddress(it, resource.value(), address);
            reply.done();
        });
    }

    void confirmAddress(long incarnation, EpochKey of, ResourceName resource, String ip, Reply reply) {
        within(incarnation, of, reply, it -> busy(it, world.dice.between(0, 50 * Timeline.MILLI), () -> {
            if (it.hasAddress(resource.value(), InetAddress.ofLiteral(ip)) && world.answers(host, ip)) {
                reply.no(HandsReason.ADDRESS_IN_USE);
            } else {
                reply.done();
            }
        }));
    }

    void checkAddress(long incarnation, EpochKey of, ResourceName resource, String ip, Reply reply) {
        within(incarnation, of, reply, it -> {
            if (it.hasAddress(resource.value(), InetAddress.ofLiteral(ip)) && host.kernel.has(ip)) {
                reply.done();
            } else {
                reply.no(HandsReason.INVALID);
            }
        });
    }

    void keepAddresses() {
        ledger.all().forEach(it -> {
            var check = authority.forUpkeep(it.claim());
            for (var address : it.addresses().keySet()) {
                try {
                    steps.keepAddress(it, address, host.addressSeconds(), check);
                } catch (RefusedException e) {
                    return; // The lease is lost: the teardown removes them.
                } catch (IOException e) {
                    throw new IllegalStateException("a modelled kernel keeps every address", e);
                }
            }
        });
    }

    /// Nobody else is in the epoch while its end is verified.
    void close(long incarnation, EpochKey of, Reply reply) {
        perform(incarnation, of, reply, () -> closed(incarnation, of, check(incarnation, of), reply, host.clock.now() + CLOSING));
    }

    private void closed(long incarnation, EpochKey of, Authorizer commands, Reply reply, long end) {
        var it = ledger.find(KernelCalls.epoch(of));
        var lock = it.map(open -> open.lock().writeLock());
        if (lock.isPresent() && !lock.get().tryLock()) {
            if (host.clock.now() <= end) {
                guard.alive.after(new Object(), Timeline.MILLI, () -> closed(incarnation, of, commands, reply, end));
            } else {
                reply.no(HandsReason.BUSY);
            }
            return;
        }
        attempt(reply, () -> {
            try {
                if (world.keeps(Rule.A_RELEASE_CLOSES_THE_EPOCH)) {
                    steps.close(KernelCalls.epoch(of), cleanup.records, commands);
                } else if (it.isPresent()) {
                    stops.requireStopped(it.get());
                }
            } finally {
                lock.ifPresent(held -> held.unlock());
            }
            reply.done();
        });
    }

    // ---- the teardown

    void tearDown(Runnable done) {
        long bound = host.clock.now() + host.profile.reactionNanos();
        guard.alive.after("hands", world.dice.delay(200 * Timeline.MICRO, 3 * Timeline.MILLI),
                () -> tearDown(bound, done));
    }

    private void tearDown(long bound, Runnable done) {
        if (adding == 0 && isClear()) {
            if (world.keeps(Rule.A_TEARDOWN_RUNS_STOP_COMMANDS)) {
                cleanup.stopAll(stopped -> tornDown(stopped, done));
            } else {
                tornDown(true, done);
            }
        } else if (host.clock.now() >= bound) {
            host.fence();
        } else {
            guard.alive.after("hands", 500 * Timeline.MICRO, () -> tearDown(bound, done));
        }
    }

    private void tornDown(boolean stopped, Runnable done) {
        if (stopped) {
            ledger.clear();
            done.run();
        } else {
            host.fence();
        }
    }

    private boolean isClear() {
        return stops.clearAll(_ -> {}).isStopped();
    }
}
