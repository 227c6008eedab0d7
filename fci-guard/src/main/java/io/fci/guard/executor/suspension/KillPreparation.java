package io.fci.guard.executor.suspension;

import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.host.Freezers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/// Collects the evidence that a kill would destroy: that a group has no io_uring, and that its freeze is complete (A2,
/// A3). On busy CPUs, hundreds of threads enter the freezer several times sooner than they all begin to exit.
///
/// The worker of [FreezeControl] calls [#step] and [#scan]. The other methods wait for nothing.
final class KillPreparation {
    /// Verifying more groups would take longer than small ones need to exit.
    private static final int MAX_VERIFIED_GROUPS = 16;

    private final Freezers freezers;
    private final BiConsumer<OpenEpoch, IOException> errors;
    private final Set<OpenEpoch> pending = ConcurrentHashMap.newKeySet();
    private final Queue<OpenEpoch> unscanned = new ConcurrentLinkedQueue<>();
    /// Too many groups have been pending at once since there was none.
    private volatile boolean crowded;

    // Of the worker alone.
    private final List<OpenEpoch> freezing = new ArrayList<>();

    KillPreparation(Freezers freezers, BiConsumer<OpenEpoch, IOException> errors) {
        this.freezers = freezers;
        this.errors = errors;
    }

    /// The group's own freeze has been requested, which keeps it from submitting more requests to a ring.
    void begin(OpenEpoch open) {
        try {
            freezers.freezeAdopted(open.id());
        } catch (IOException e) {
            errors.accept(open, e);
            return;
        }
        crowded = !pending.isEmpty() && (crowded || pending.size() >= MAX_VERIFIED_GROUPS);
        if (pending.add(open)) {
            unscanned.add(open);
        }
    }

    /// Whether the kill should still wait. The launcher waits only until its escalation, just under half the reaction
    /// time.
    boolean delaysKill(OpenEpoch open, long waitedNanos, long reactionNanos) {
        return pending.contains(open) && waitedNanos < (crowded ? reactionNanos / 4 : reactionNanos * 2 / 5);
    }

    /// The kill is written, so the freeze can no longer complete.
    void end(OpenEpoch open) {
        pending.remove(open);
    }

    /// @return whether a freeze is still awaited
    boolean step() {
        for (var open = unscanned.poll(); open != null; open = unscanned.poll()) {
            if (!scan(open, () -> true) || freezers.hasForeignCgroup(open.id())) {
                kill(open);
            } else if (crowded) {
                end(open);
            } else {
                freezing.add(open);
            }
        }
        freezing.removeIf(open -> !pending.contains(open) || isFreezeSettled(open) && pending.remove(open));
        return !freezing.isEmpty();
    }

    /// @param isFrozen false from the beginning of a thaw until the next freeze is written
    /// @return whether the group is free of io_uring
    boolean scan(OpenEpoch open, BooleanSupplier isFrozen) {
        long writes = open.freezerWrites();
        long recaptures = freezers.recaptures(open.id());
        try {
            // A thaw that began before the count was read has unlisted the group.
            if (isFrozen.getAsBoolean() && !open.isScanned(recaptures) && freezers.isFreeOfIoUring(open.id())
                    && isFrozen.getAsBoolean()) {
                // An earlier verification does not cover a process that has been recaptured since.
                open.markFreezeVerified(-1);
                open.markScanned(writes, recaptures);
            }
        } catch (IOException e) {
            errors.accept(open, e);
        }
        return open.isScanned(recaptures);
    }

    /// No freeze makes this group quiet, so it does not wait for the freezes of others.
    private void kill(OpenEpoch open) {
        try {
            freezers.kill(open.id());
        } catch (IOException e) {
            errors.accept(open, e);
        }
        end(open);
    }

    private boolean isFreezeSettled(OpenEpoch open) {
        long writes = open.freezerWrites();
        try {
            if (!freezers.isFrozen(open.id())) {
                return freezers.hasForeignCgroup(open.id());
            }
            open.markFreezeVerified(writes);
        } catch (IOException e) {
            errors.accept(open, e);
        }
        return true;
    }
}
