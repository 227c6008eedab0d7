package io.fci.guard.executor.suspension;

import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.host.Freezers;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.GroupStopReason;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Tells the lease thread what the launcher has done, and which groups cannot continue. Thread-safe.
public final class KillReports {
    private final EpochTable epochs;
    private final LauncherFiles files;
    private final Optional<Freezers> freezers;
    private final Chores chores;
    private final Consumer<MachineEvent> events;
    private final Log log;
    private boolean nodeFrozen;
    private boolean failing;

    public KillReports(EpochTable epochs, LauncherFiles files, Optional<Freezers> freezers, Chores chores,
            Consumer<MachineEvent> events, Log log) {
        this.epochs = epochs;
        this.files = files;
        this.freezers = freezers;
        this.chores = chores;
        this.events = events;
        this.log = log;
    }

    /// Refuses all further steps of the epoch at once. Another thread reports it, because the caller may be the lease
    /// thread itself.
    void mustKill(OpenEpoch open, GroupStopReason reason) {
        if (open.markKilled(reason)) {
            chores.after(0, "reporting the kill of " + open.id(),
                    () -> events.accept(new MachineEvent.MustKill(open.claim(), reason)));
        }
    }

    /// Marks the epoch as killed if the launcher has recorded that.
    public void readKillRecord(OpenEpoch open) {
        if (files.isKilled(open.id())) {
            mustKill(open, GroupStopReason.KILLED_BY_LAUNCHER);
        }
    }

    /// Called by one thread, about twice a second.
    public void poll() {
        try {
            readKillRecords();
            boolean frozen = freezers.isPresent() && freezers.get().isNodeFrozen();
            if (frozen || nodeFrozen) {
                events.accept(new MachineEvent.NodeFreezer(frozen));
            }
            nodeFrozen = frozen;
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                log.warn("Cannot read the launcher's state", "error", e);
            }
            failing = true;
        }
    }

    private void readKillRecords() throws IOException {
        var records = files.killRecords();
        if (records.isEmpty()) {
            return;
        }
        var open = epochs.all().stream().collect(Collectors.toMap(each -> LauncherFiles.name(each.id()), each -> each));
        for (var name : records) {
            if (open.containsKey(name)) {
                mustKill(open.get(name), GroupStopReason.KILLED_BY_LAUNCHER);
            } else {
                files.deleteKillRecord(name); // Written while the epoch was being closed.
            }
        }
    }
}
