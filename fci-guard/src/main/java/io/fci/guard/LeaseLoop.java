package io.fci.guard;

import io.fci.guard.executor.TeardownWorker;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.host.Machine;
import io.fci.guard.lease.Effect;
import io.fci.guard.lease.LeaseKeeper;
import io.fci.guard.lease.LeaseState;
import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.OpenGroup;
import io.fci.guard.lease.OpenGroups;
import io.fci.guard.lease.OverdueHolders;
import io.fci.guard.lease.Vitals;
import io.fci.guard.linux.BootClock;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.GuardRoster;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/// The lease thread: brings the [LeaseKeeper] the time, datagrams and orders, and does what it says, in order. It compares the
/// deadline with the clock first in every round, sleeps until the next thing is due (a [DeadlineWatch] wakes it when a pause of the
/// machine has stretched that), and never waits for a hand, a disk or a reader.
final class LeaseLoop {
    /// A pause within a sleep goes unnoticed, so none is as long as one in which an acceptor could miss a holder.
    private static final long LONGEST_SLEEP_NANOS = Profile.LEAST_WAIT_NANOS / 3;
    private static final int DATAGRAMS_A_ROUND = 64;
    private static final int ORDERS_A_ROUND = 64;
    private static final long HEALTH_NANOS = 1_000_000_000;

    private static final long PATHS_NANOS = 50_000_000;

    private final Profile profile;
    private final LeasePlane plane;
    private final LeaseGrant permission;
    private final LauncherLine launcher;
    private final DeadlineRelay relay;
    private final Watchdog watchdog;
    private final Vitals vitals;
    private final Log log;
    private final LeaseKeeper keeper;
    private final LeaseOrders orders;
    private final DeadlineWatch deadline;
    private final LeasePlane.Receiver receiver = this::receive;
    private final OverdueHolders overdue = new OverdueHolders();
    private final Consumer<ToDaemon.Overdue> overdueReporter = this::reportOverdue;
    private Consumer<TeardownWorker.Loss> teardown = _ -> {};
    private Consumer<MachineEffect> machineEffects = _ -> {};
    private Runnable killAll = () -> {};
    private OpenGroups groups = OpenGroups.NONE;
    private Runnable daemonSilent = () -> {};
    private Runnable launcherGone = () -> {};
    private long nextHealth;
    private long nextPaths;
    private Map<String, Integer> failedPaths = Map.of();
    /// Of an earlier moment, by the thread that counts them.
    private volatile long strangers;
    private volatile LeaseHealth health;

    /// @param found what an earlier guard left behind and this one ended, if anything
    /// @param profile the one in use, which is not the configured one where real-time scheduling is missing
    LeaseLoop(Settings settings, Profile profile, UUID guard, LeasePlane plane, LeaseGrant permission,
            Machine machine, LauncherLine launcher, Watchdog watchdog, Optional<ToDaemon.TornDown> found,
            Log log) {
        this.profile = profile;
        this.plane = plane;
        this.permission = permission;
        this.launcher = launcher;
        this.watchdog = watchdog;
        this.log = log;
        var acceptors = new TreeSet<>(settings.lease().peers().keySet());
        var others = new TreeSet<>(acceptors);
        others.remove(settings.node());
        long now = BootClock.now();
        this.vitals = new Vitals(settings.node(), profile, others);
        this.health = vitals.told(now, 0, plane.arrived());
        this.keeper = new LeaseKeeper(settings.node(), guard, profile, acceptors, vitals, found, new OpenGroups() {
            // The executor is built after this loop, and is set before its thread starts.
            @Override
            public List<OpenGroup> list() {
                return groups.list();
            }

            @Override
            public int count() {
                return groups.count();
            }

            @Override
            public Map<Claim, Integer> largeGroups() {
                return groups.largeGroups();
            }

            @Override
            public boolean supportsSuspension() {
                return groups.supportsSuspension();
            }
        }, now);
        this.orders = new LeaseOrders(keeper, log);
        this.deadline = new DeadlineWatch(plane::wake);
        this.relay = new DeadlineRelay(launcher, machine.gate(), permission.deadlineDemand(), () -> groups.count(),
                profile);
        permission.deadlineDemand().onDemand(plane::wake);
    }

    /// None of them may block: `begin`, `silent`, which ends a daemon that hangs, and `unwatched`, which ends this guard.
    void start(Consumer<TeardownWorker.Loss> begin, Consumer<MachineEffect> onMachine, Runnable kill, OpenGroups open,
            Runnable silent, Runnable unwatched) {
        teardown = begin;
        machineEffects = onMachine;
        killAll = kill;
        groups = open;
        daemonSilent = silent;
        launcherGone = unwatched;
        deadline.start();
        Thread.ofPlatform().daemon().name("lease").start(this::run);
    }

    /// From any thread. False when the inbox stayed full for a second: the lease thread is not running, or flooded.
    boolean tell(LeaseOrder order) {
        boolean taken = orders.give(order);
        plane.wake();
        return taken;
    }

    /// Opens the sockets and computes the keys for a roster, on the caller's thread, before an order carries it here.
    void prepare(GuardRoster roster) {
        plane.table().update(roster);
    }

    /// From any thread: how this node's lease is kept, at most a second ago.
    LeaseHealth health() {
        return health;
    }

    /// From the one thread that counts them.
    void strangers(long count) {
        strangers = count;
    }

    private void run() {

        long planned = 0;
        while (true) {
            // A method of its own, because the body of an endless loop is compiled only after many minutes.
            planned = round(planned);
        }
    }

    /// @param planned until when the last round meant to sleep
    /// @return the same of this one
    private long round(long planned) {
        long woken = BootClock.now();
        keeper.slept(Math.min(planned, woken));
        if (keeper.isInDoubt(woken)) {
            // A late thread may find the acknowledgement that saves the lease already received: that is read before the verdict.
            plane.drain(DATAGRAMS_A_ROUND, receiver);
            if (keeper.holder().state() == LeaseState.SUSPENDED) {
                // Likewise a verified freeze.
                obey();
            }
            perform(keeper.judge(BootClock.now()));
        }
        plane.drain(DATAGRAMS_A_ROUND, receiver);
        boolean more = obey();
        long now = BootClock.now();
        perform(keeper.round(now));
        permission.quorumAnswers(keeper.quorumAnswers(now));
        relay.serveDemand();
        plane.greet(now);
        launcher.alive(now);
        if (launcher.gone()) {
            perform(keeper.unwatched(now));
        }
        overdue.check(keeper.acceptor(), now, overdueReporter);
        tellPaths(now);
        tellHealth(now);
        long until = more ? now : Math.min(keeper.next(), now + LONGEST_SLEEP_NANOS);
        sleep(until);
        return until;
    }

    private void sleep(long until) {
        long now = BootClock.now();
        keeper.look(now);
        try {
            plane.await(until - now);
        } catch (IOException e) {
            throw new IllegalStateException("waiting for datagrams", e);
        }
    }

    /// A failed path is reported at once, because the daemon moves its connections to the other one.
    private void tellPaths(long now) {
        if (now >= nextPaths) {
            nextPaths = now + PATHS_NANOS;
            plane.table().renewing(keeper.holder().renewing());
            var failed = plane.failedPaths();
            if (!failed.equals(failedPaths)) {
                failedPaths = failed;
                tellPlane(now);
            }
        }
    }

    private void reportOverdue(ToDaemon.Overdue message) {
        perform(keeper.report(BootClock.now(), message));
    }

    private void tellPlane(long now) {
        perform(keeper.report(now, new ToDaemon.Plane(plane.table().status(failedPaths))));
    }

    private void tellHealth(long now) {
        if (now >= nextHealth) {
            nextHealth = now + HEALTH_NANOS;
            health = vitals.told(now, strangers, plane.arrived());
            perform(keeper.report(now, new ToDaemon.Health(health)));
            tellPlane(now);
        }
    }

    private void receive(String from, Datagram message) {
        perform(keeper.receive(BootClock.now(), from, message));
    }

    /// @return whether orders may be left
    private boolean obey() {
        for (int count = 0; count < ORDERS_A_ROUND; count++) {
            var order = orders.next();
            if (order.isEmpty()) {
                return false;
            }
            perform(orders.obey(order.get(), BootClock.now()));
        }
        return true;
    }

    private void perform(List<Effect> effects) {
        // Without an iterator: this runs for every datagram.
        for (int i = 0; i < effects.size(); i++) {
            perform(effects.get(i));
        }
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Send m -> plane.send(m.to(), m.message());
            case Effect.EndAt m -> {
                relay.endAt(m.nanos(), keeper.holder().state() == LeaseState.HELD);
                deadline.until(m.nanos());
            }
            case Effect.Permit m -> permission.until(m.incarnation(), m.untilNanos());
            case Effect.OpenUntil m -> relay.openGateUntil(m.nanos());
            case Effect.PetUntil m -> watchdog.freshUntil(m.nanos());
            case Effect.TearDown m ->
                teardown.accept(
                        new TeardownWorker.Loss(m.incarnation(), m.reason(), m.why(), m.lostNanos(),
                                profile.reactionNanos()));
            case MachineEffect m -> machineEffects.accept(m);
            case Effect.Reply m -> m.to().accept(m.answer());
            case Effect.Tell m -> m.daemon().send(m.message());
            case Effect.Welcome m -> {
                m.daemon().welcome(m.untold(), m.holds());
                m.daemon().send(new ToDaemon.Plane(plane.table().status(failedPaths)));
            }
            case Effect.SignOfLife m -> m.daemon().alive();
            case Effect.Supersede m -> m.daemon().supersede();
            case Effect.HangUp m -> m.daemon().close(m.why());
            case Effect.Log m -> log.warn(m.message(), "incarnation", m.incarnation(), "reason", m.reason());
            case Effect.Plain.VERIFYING_FREEZE -> relay.verifyingFreeze();
            case Effect.Plain.FREEZE_VERIFIED -> relay.freezeVerified();
            case Effect.Plain.WITHDRAW -> {
                permission.withdraw();
                relay.enforce();
            }
            case Effect.Plain.STARVE -> watchdog.starve();
            case Effect.Plain.KILL_ALL -> killAll.run();
            case Effect.Plain.CLOSE_GATE -> relay.closeGate();
            case Effect.Plain.NOTHING_HELD -> launcher.nothingHeld();
            case Effect.Plain.REPLACE_DAEMON -> daemonSilent.run();
            case Effect.Plain.UNWATCHED -> launcherGone.run();
            case Effect.Plain.STOPPED -> orders.stopped();
        }
    }
}
