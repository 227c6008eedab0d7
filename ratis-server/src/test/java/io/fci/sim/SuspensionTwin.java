package io.fci.sim;

import io.fci.core.state.ResourceName;
import io.fci.guard.executor.ownership.Authority;
import io.fci.guard.executor.ownership.Authorization;
import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.PollingThread;
import io.fci.guard.executor.suspension.FreezeControl;
import io.fci.guard.executor.suspension.GroupKiller;
import io.fci.guard.executor.suspension.GroupStops;
import io.fci.guard.executor.suspension.TeardownSequence;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.lease.OpenGroup;
import io.fci.guard.lease.OpenGroups;
import io.fci.guard.log.Level;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Performs each [MachineEffect] with the real [FreezeControl] and [GroupStops]. It stands in for the parts of the
/// executor that have threads or files of their own: `Suspension`, `AddressSuspension`, `SuspensionEligibility`
/// and `KillReports`.
final class SuspensionTwin implements OpenGroups, GroupStops.Listener {
    private static final long RETRY = 2 * Timeline.MILLI;
    private static final int LARGE_THREADS = 100;

    private record Restore(long suspension, Authorization authorization) {}

    private final World world;
    private final Host host;
    private final GuardTwin guard;
    private final HandsTwin hands;
    private final Authority authority;
    private final FreezeControl freezes;
    private final FencingMechanisms fencing;
    private final GroupKiller killer;
    private final GroupStops groupStops;
    private final WorkerTwin freezeWorker;
    private final WorkerTwin stopWorker;
    private final WorkerTwin addressWorker;
    private boolean removal;
    private Optional<Restore> restore = Optional.empty();
    private boolean nodeFrozen;

    SuspensionTwin(World world, Host host, GuardTwin guard, HandsTwin hands) {
        this.world = world;
        this.host = host;
        this.guard = guard;
        this.hands = hands;
        this.authority = hands.authority;
        this.freezes = new FreezeControl(hands.kernel, authority.epochs(), guard::now, this::mustKill, guard::report,
                _ -> {});
        this.fencing = new FencingMechanisms(_ -> host.fence(), !supportsSuspension(), true, !supportsSuspension());
        this.killer = new GroupKiller(authority.epochs(), hands.stops, Optional.of(hands.kernel), Optional.of(freezes),
                fencing, _ -> {});
        this.groupStops = new GroupStops(authority, hands.steps, hands.stops, killer, hands.cleanup.records,
                hands.cleanup, fencing, host.profile.reactionNanos(), this, entry -> {
                    if (entry.level() == Level.ERROR) {
                        world.oracle.suspension.missedReaction(host, authority.epochs().all());
                    }
                });
        this.freezeWorker = new WorkerTwin(guard.alive, world.dice, freezes::step);
        this.stopWorker = new WorkerTwin(guard.alive, world.dice, this::stopStep);
        this.addressWorker = new WorkerTwin(guard.alive, world.dice, () -> hands.isAdding() ? RETRY : addressStep());
    }

    @Override
    public List<OpenGroup> list() {
        long incarnation = authority.lease().state().incarnation();
        return authority.epochs().all().stream().filter(open -> open.incarnation() >= incarnation).map(this::describe)
                .toList();
    }

    /// Threads are not modelled, so every other epoch counts as large.
    @Override
    public Map<Claim, Integer> largeGroups() {
        var large = new HashMap<Claim, Integer>();
        for (var open : authority.epochs().all()) {
            if (supportsSuspension() && open.terms().needsOnlyQuiet() && open.id().epoch() % 2 == 0) {
                large.put(open.claim(), LARGE_THREADS);
            }
        }
        return large;
    }

    private OpenGroup describe(OpenEpoch open) {
        return new OpenGroup(open.claim(), open.terms(),
                Optional.of(GroupStopReason.WATCHDOG).filter(_ -> !supportsSuspension()));
    }

    @Override
    public boolean supportsSuspension() {
        return world.outfit != Outfit.WATCHED;
    }

    void apply(MachineEffect effect) {
        switch (effect) {
            case MachineEffect.HoldRequests(var since) -> hands.changeLease(lease -> lease.suspend(since));
            case MachineEffect.ReleaseRequests() -> hands.changeLease(LeaseGrant::resume);
            case MachineEffect.Freeze(var group) -> {
                freezes.freeze(group);
                freezeWorker.wake();
            }
            case MachineEffect.Thaw(var group) -> freezes.thaw(group);
            case MachineEffect.KillStrays() -> freezes.killStrays();
            case MachineEffect.VerifyFreeze order -> {
                freezes.verify(order);
                freezeWorker.wake();
            }
            case MachineEffect.KillGroup(var group, var reason) -> {
                world.note(host + " kills " + group.group() + "." + group.epoch() + ": " + reason);
                groupStops.kill(group, reason);
                freezeWorker.wake();
                stopWorker.wake();
            }
            case MachineEffect.HandOver(var group) -> {
                world.note(host + " hands over " + group.group() + "." + group.epoch());
                world.oracle.suspension.count("handovers");
                groupStops.handOver(group);
                stopWorker.wake();
            }
            case MachineEffect.RemoveAddresses() -> {
                removal = true;
                addressWorker.wake();
            }
            case MachineEffect.Restore(var suspension) -> {
                restore = Optional
                        .of(new Restore(suspension, authority.forRestore(authority.lease().state().incarnation())));
                addressWorker.wake();
            }
        }
    }

    /// The real worker writes its kills before it waits for the thread that adds an address.
    private long stopStep() {
        if (hands.isAdding()) {
            authority.epochs().all().stream().filter(open -> open.killed().isPresent())
                    .forEach(open -> hands.kernel.kill(open.id()));
            return RETRY;
        }
        long pause = groupStops.step();
        world.oracle.suspension.checkVerified(host, authority.epochs().all());
        return pause;
    }

    void killAll() {
        killer.killAll();
        freezeWorker.wake();
    }

    TeardownSequence.Parts teardownParts() {
        return new TeardownSequence.Parts(authority, hands.stops, killer, hands.cleanup.records, hands.cleanup,
                fencing.reboots());
    }

    // ---- addresses

    private long addressStep() {
        if (removal && authority.lease().state().suspended()) {
            hands.stops.withdrawAddresses();
        }
        removal = false;
        if (restore.isPresent() && !restore(restore.get())) {
            return RETRY;
        }
        restore = Optional.empty();
        return PollingThread.IDLE;
    }

    /// @return false if it has to wait for the launcher
    private boolean restore(Restore order) {
        try {
            long deadline = order.authorization().require().deadlineNanos();
            if (host.kernel.isNodeFrozen()) {
                return false;
            }
            for (var open : authority.epochs().all()) {
                readKillRecord(open);
                if (open.killed().isEmpty() && world.keeps(Rule.ADDRESSES_RETURN_BEFORE_THE_THAW)) {
                    restoreAddresses(open);
                }
            }
            host.openUntil(deadline);
        } catch (RefusedException e) {
            return true; // The lease thread orders it again when the lease is renewed.
        }
        guard.report(new MachineEvent.Restored(order.suspension()));
        return true;
    }

    private void restoreAddresses(OpenEpoch open) throws RefusedException {
        for (var address : open.addresses().entrySet()) {
            try {
                hands.steps.restoreAddress(open, address.getKey(), host.addressSeconds(),
                        authority.forRestore(open.claim()));
            } catch (IOException e) {
                throw new IllegalStateException("a modelled kernel takes every address", e);
            }
            hands.added(KernelCalls.key(open.id()), new ResourceName(address.getValue().resource()),
                    address.getKey().getHostAddress());
        }
    }

    // ---- the launcher's files

    void opened(OpenEpoch open) {
        if (describe(open).isFrozenBeforeKill()) {
            host.run.suspendable.put(KernelCalls.key(open.id()), open.terms());
        } else {
            host.run.suspendable.remove(KernelCalls.key(open.id()));
        }
    }

    void readKillRecord(OpenEpoch open) {
        if (!host.run.killed.isEmpty() && host.run.killed.contains(KernelCalls.key(open.id()))) {
            mustKill(open, GroupStopReason.KILLED_BY_LAUNCHER);
        }
    }

    private void mustKill(OpenEpoch open, GroupStopReason reason) {
        if (open.markKilled(reason)) {
            guard.alive.after("chores", world.dice.delay(200 * Timeline.MICRO, 5 * Timeline.MILLI),
                    () -> guard.report(new MachineEvent.MustKill(open.claim(), reason)));
        }
    }

    void poll() {
        host.run.killed.removeIf(of -> authority.epochs().find(KernelCalls.epoch(of)).isEmpty());
        authority.epochs().all().forEach(this::readKillRecord);
        boolean before = nodeFrozen;
        nodeFrozen = host.kernel.isNodeFrozen();
        if (nodeFrozen || before) {
            guard.report(new MachineEvent.NodeFreezer(nodeFrozen));
        }
    }

    @Override
    public void ownershipEnded(GroupEpoch of) {
        // Lease files are not modelled.
    }

    @Override
    public void closed(GroupEpoch of) {
        host.run.suspendable.remove(KernelCalls.key(of));
        host.run.killed.remove(KernelCalls.key(of));
    }

    @Override
    public void stopped(MachineEvent.Stopped event) {
        guard.report(event);
        hands.retryHeld();
    }
}
