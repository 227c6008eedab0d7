package io.fci.guard.executor.suspension;

import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.Freezers;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.GroupStopReason;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;

/// Kills groups, and verifies that they can no longer act (A1 to A3). A large process reaches that state within
/// milliseconds, but needs seconds to exit. The lease thread calls [#kill] and [#killAll], which wait for nothing.
public final class GroupKiller {
    private final EpochTable epochs;
    private final StopSteps stops;
    private final Optional<Freezers> freezers;
    private final Optional<FreezeControl> freezes;
    private final FencingMechanisms fencing;
    private final Log log;

    public GroupKiller(EpochTable epochs, StopSteps stops, Optional<Freezers> freezers, Optional<FreezeControl> freezes,
            FencingMechanisms fencing, Log log) {
        this.epochs = epochs;
        this.stops = stops;
        this.freezers = freezers;
        this.freezes = freezes;
        this.fencing = fencing;
        this.log = log;
    }

    /// A group that needs a [KillPreparation] is only frozen. The caller's worker kills it unless that [#delaysKill].
    void kill(OpenEpoch open) {
        // A freeze that was not verified in time has used up the wait.
        if (!needsPreparation(open) || open.killed().equals(Optional.of(GroupStopReason.FREEZE_FAILED))) {
            killNow(open);
        }
        if (needsPreparation(open)) {
            freezes.orElseThrow().prepareKill(open);
        }
    }

    /// The same for all groups.
    public void killAll() {
        var groups = epochs.all().stream().collect(Collectors.partitioningBy(this::needsPreparation));
        if (groups.get(true).isEmpty()) {
            stops.killAll();
            // That freezes nothing, so a start that is in progress could still run its program.
            groups.get(false).stream().filter(open -> open.lock().getReadLockCount() > 0).forEach(this::killNow);
            return;
        }
        groups.get(false).forEach(this::killNow);
        groups.get(true).forEach(freezes.orElseThrow()::prepareKill);
        freezes.get().killStrays();
    }

    private void killNow(OpenEpoch open) {
        try {
            stops.killGroup(open.id());
        } catch (IOException e) {
            log.warn("Cannot kill a group, trying again", "group", open.id().group(), "error", e);
        }
    }

    boolean delaysKill(OpenEpoch open, long waitedNanos, long reactionNanos) {
        return freezes.filter(it -> it.kills().delaysKill(open, waitedNanos, reactionNanos)).isPresent()
                && !open.killed().equals(Optional.of(GroupStopReason.FREEZE_FAILED));
    }

    private boolean needsPreparation(OpenEpoch open) {
        return needOnlyBeQuiet(open) && !(isScanned(open) && open.isFreezeVerified() && !isForeign(open));
    }

    /// Another program can thaw a part of such a group, so its freeze proves nothing.
    private boolean isForeign(OpenEpoch open) {
        return open.killed().equals(Optional.of(GroupStopReason.FOREIGN_CGROUP))
                || freezers.orElseThrow().hasForeignCgroup(open.id());
    }

    private boolean isScanned(OpenEpoch open) {
        return open.isScanned(freezers.orElseThrow().recaptures(open.id()));
    }

    /// Without a launcher, nothing would complete a kill that waits for a scan if the guard hung.
    private boolean needOnlyBeQuiet(OpenEpoch open) {
        return open.terms().needsOnlyQuiet() && fencing.launcher() && !fencing.watchdog()
                && freezers.filter(it -> !it.mayEscapeFreeze(open.id())).isPresent()
                && !open.killed().equals(Optional.of(GroupStopReason.IO_URING));
    }

    /// Freezes and kills a group that has not exited, and checks what is due within the reaction time.
    ///
    /// @throws IOException if the kill was not written, or the group's state is unknown
    boolean killAndVerify(OpenEpoch open) throws IOException {
        stops.killGroup(open.id());
        freezes.ifPresent(it -> it.kills().end(open));
        if (open.terms().fenced()) {
            return true;
        }
        if (!needOnlyBeQuiet(open) || !isScanned(open)) {
            return false;
        }
        if (isForeign(open)) {
            return freezers.orElseThrow().isQuiet(open.id()) && isScanned(open);
        }
        if (!open.isFreezeVerified() && freezers.orElseThrow().isQuiet(open.id())) {
            // Nothing can start in the frozen cgroup, so the threads need not be read again.
            open.markFreezeVerified(open.freezerWrites());
        }
        // The search for escaped processes may just have moved one back.
        return open.isFreezeVerified() && isScanned(open);
    }

    /// Whether every process that is left belongs to an open epoch.
    boolean areAllProcessesListed() throws IOException {
        return freezers.isPresent()
                && freezers.get().isEmptyExcept(epochs.all().stream().map(OpenEpoch::id).collect(Collectors.toSet()));
    }

    long cpuMicros(OpenEpoch open) throws IOException {
        return freezers.isPresent() ? freezers.get().cpuMicros(open.id()) : 0;
    }

    /// One clause about a group that has not exited.
    String describeRest(OpenEpoch open) throws IOException {
        return (freezers.isPresent() ? freezers.get().describeTask(open.id()) : Optional.<String>empty())
                .orElse("processes are still running");
    }
}
