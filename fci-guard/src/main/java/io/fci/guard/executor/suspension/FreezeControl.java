package io.fci.guard.executor.suspension;

import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.PollingThread;
import io.fci.guard.host.Freezers;
import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Freezes and thaws groups, and verifies that they are frozen. One worker calls [#step], and the lease thread the
/// other methods, which wait for nothing.
public final class FreezeControl {
    private static final long VERIFY_NANOS = 1_000_000;
    private static final long SWEEP_NANOS = 40_000_000;
    /// The lease thread kills what it has not heard of in time, so early results must not wait for late ones.
    private static final int BATCH = 16;
    /// A freeze that takes this long may never be verified, and a scan after the kill would be too late.
    private static final long SLOW_FREEZE_NANOS = 20_000_000;
    /// A scan takes the CPU from the threads that have yet to enter the freezer.
    private static final long SLOW_FREEZE_NANOS_PER_THREAD = 200_000;

    private final Freezers freezers;
    private final EpochTable epochs;
    private final LongSupplier clock;
    private final BiConsumer<OpenEpoch, GroupStopReason> mustKill;
    private final Consumer<MachineEvent> events;
    private final Log log;
    private final Set<Claim> frozen = ConcurrentHashMap.newKeySet();
    private final Queue<MachineEffect.VerifyFreeze> orders = new ConcurrentLinkedQueue<>();
    private final KillPreparation kills;

    // Of the worker alone.
    /// Each with the time at which its verification began.
    private final Map<Claim, Long> unverified = new LinkedHashMap<>();
    /// When each group with a slow freeze is scanned.
    private final Map<Claim, Long> earlyScans = new HashMap<>();
    private long suspension;
    private long nextSweep = Long.MIN_VALUE;
    private boolean warned;

    /// @param mustKill marks the epoch as killed and reports it, without blocking
    public FreezeControl(Freezers freezers, EpochTable epochs, LongSupplier clock,
            BiConsumer<OpenEpoch, GroupStopReason> mustKill, Consumer<MachineEvent> events, Log log) {
        this.freezers = freezers;
        this.epochs = epochs;
        this.clock = clock;
        this.mustKill = mustKill;
        this.events = events;
        this.log = log;
        this.kills = new KillPreparation(freezers, this::warn);
    }

    public void freeze(Claim group) {
        epochs.find(OpenEpoch.id(group)).ifPresent(open -> {
            try {
                open.freezerChanges();
                freezers.freeze(open.id());
                frozen.add(group);
            } catch (IOException e) {
                failed(open, e);
            }
        });
    }

    /// A killed group is never thawed. The lease is not checked again here: a thaw that comes late does nothing,
    /// because the launcher's freezer is set by then.
    public void thaw(Claim group) {
        frozen.remove(group);
        epochs.find(OpenEpoch.id(group)).filter(open -> open.killed().isEmpty()).ifPresent(open -> {
            try {
                open.freezerChanges();
                freezers.thaw(open.id());
            } catch (IOException e) {
                failed(open, e);
            }
        });
    }

    private void failed(OpenEpoch open, IOException error) {
        log.warn("Cannot write the freezer of a group, killing it", "group", open.id().group(), "error", error);
        mustKill.accept(open, GroupStopReason.FREEZE_FAILED);
    }

    public void killStrays() {
        try {
            freezers.killUngrouped();
        } catch (IOException e) {
            log.warn("Cannot kill the processes outside the groups' freezers", "error", e);
        }
    }

    public void verify(MachineEffect.VerifyFreeze order) {
        orders.add(order);
    }

    /// Begins the [KillPreparation] of a group.
    void prepareKill(OpenEpoch open) {
        if (!frozen.contains(open.claim())) {
            freeze(open.claim());
        }
        if (frozen.contains(open.claim())) {
            kills.begin(open);
        }
    }

    KillPreparation kills() {
        return kills;
    }

    /// @return the nanoseconds until the next step
    public long step() {
        for (var order = orders.poll(); order != null; order = orders.poll()) {
            if (order.suspension() != suspension) {
                suspension = order.suspension();
                unverified.clear();
                earlyScans.clear();
                warned = false;
            }
            long now = clock.getAsLong();
            order.groups().forEach(group -> unverified.putIfAbsent(group, now));
        }
        verifyAll();
        // After the verifications, whose groups can still be saved.
        long nextKillStep = kills.step() ? VERIFY_NANOS : PollingThread.IDLE;
        scanOneSlowGroup();
        long now = clock.getAsLong();
        if (frozen.isEmpty()) {
            nextSweep = Long.MIN_VALUE;
            return nextKillStep;
        }
        if (nextSweep == Long.MIN_VALUE) {
            nextSweep = now + SWEEP_NANOS;
        } else if (now >= nextSweep) {
            sweep();
            // This thread has real-time priority, and must leave the CPU to others however many groups there are.
            nextSweep = clock.getAsLong() + Math.max(SWEEP_NANOS, 10 * (clock.getAsLong() - now));
        }
        // A group with a task that hangs on storage is asked less and less often.
        long next = unverified.values().stream().mapToLong(since -> VERIFY_NANOS + (now - since) / 16).min()
                .orElse(PollingThread.IDLE);
        return Math.min(Math.min(next, nextKillStep), nextSweep - now);
    }

    /// Only one, because the other groups can still be saved.
    private void scanOneSlowGroup() {
        long now = clock.getAsLong();
        for (var entry : unverified.entrySet()) {
            var group = entry.getKey();
            long slowFrom = entry.getValue() + SLOW_FREEZE_NANOS;
            var open = epochs.find(OpenEpoch.id(group)).filter(each -> each.terms().needsOnlyQuiet());
            if (now >= slowFrom && open.isPresent() && now >= earlyScans.computeIfAbsent(group,
                    _ -> slowFrom + threads(open.get()) * SLOW_FREEZE_NANOS_PER_THREAD)) {
                earlyScans.put(group, Long.MAX_VALUE);
                kills.scan(open.get(), () -> frozen.contains(group));
                return;
            }
        }
    }

    private int threads(OpenEpoch open) {
        try {
            return freezers.threads(open.id());
        } catch (IOException e) {
            warn(open, e);
            return 0;
        }
    }

    private void verifyAll() {
        var verified = new ArrayList<Claim>();
        for (var group : List.copyOf(unverified.keySet())) {
            var open = epochs.find(OpenEpoch.id(group));
            if (open.isPresent() && (open.get().killed().isPresent() || !frozen.contains(group))) {
                unverified.remove(group);
            } else if (open.isEmpty() || isVerified(open.get())) {
                unverified.remove(group);
                verified.add(group);
            }
            if (verified.size() == BATCH) {
                report(verified);
            }
        }
        report(verified);
    }

    private void report(List<Claim> verified) {
        if (!verified.isEmpty()) {
            events.accept(new MachineEvent.FreezeVerified(suspension, List.copyOf(verified)));
            verified.clear();
        }
    }

    /// io_uring is checked after the freeze, because until then a process can still submit requests.
    private boolean isVerified(OpenEpoch open) {
        long writes = open.freezerWrites();
        long recaptures = freezers.recaptures(open.id());
        try {
            // First, because it processes the kernel's pending events.
            boolean isFrozen = freezers.isFrozen(open.id());
            if (freezers.hasForeignCgroup(open.id())) {
                return unsafe(open, GroupStopReason.FOREIGN_CGROUP);
            }
            if (!isFrozen) {
                return false;
            }
            boolean unfenced = !open.terms().fenced();
            if (unfenced && !freezers.isFreeOfIoUring(open.id())) {
                return freezers.usesIoUring(open.id()) && unsafe(open, GroupStopReason.IO_URING);
            }
            // A thaw that began before the count was read has unlisted the group.
            if (frozen.contains(open.claim())) {
                if (unfenced) {
                    open.markScanned(writes, recaptures);
                }
                open.markFreezeVerified(writes);
            }
            return true;
        } catch (IOException e) {
            warn(open, e);
            return false;
        }
    }

    private boolean unsafe(OpenEpoch open, GroupStopReason reason) {
        unverified.remove(open.claim());
        open.markFreezeVerified(-1);
        events.accept(new MachineEvent.FreezeUnsafe(suspension, open.claim(), reason));
        return false;
    }

    /// What can change while a group is frozen. It gives way to a verification, which has a deadline.
    private void sweep() {
        for (var group : frozen) {
            var open = epochs.find(OpenEpoch.id(group));
            if (open.isEmpty()) {
                frozen.remove(group);
            } else if (!orders.isEmpty()) {
                return;
            } else {
                sweep(open.get());
            }
        }
    }

    private void sweep(OpenEpoch open) {
        // This withdraws a verification. For other groups, the lease thread finds the obstacle in its list.
        if (open.isFreezeVerified() && freezers.hasForeignCgroup(open.id())) {
            unsafe(open, GroupStopReason.FOREIGN_CGROUP);
        }
        try {
            freezers.killSpawnedWhileFrozen(open.id());
        } catch (IOException e) {
            warn(open, e);
        }
    }

    private void warn(OpenEpoch open, IOException error) {
        if (!warned) {
            warned = true;
            log.warn("Cannot read the state of a frozen group", "group", open.id().group(), "error", error);
        }
    }
}
