package io.fci.copy;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fci.copy.driver.SharedSignals;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.CopyReport.Phase;
import io.fci.core.state.CopyReport.Volume;
import io.fci.core.state.FreeSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Syncs a file on each data volume every second, and adds the result to each status. A stalled volume may block the
/// driver too, so the probe then repeats the last status itself, as it does while a slow server keeps the driver busy.
/// Thread-safe.
final class VolumeProbe {
    private static final long INTERVAL_MILLIS = 1_000;
    /// Stalls are counted in ticks, so that a suspension of the whole copy is none.
    private static final long TICK_MILLIS = 500;
    private static final int STALLED_TICKS = 8;
    private static final int SILENT_TICKS = 2;
    /// A volume is full below a fiftieth of its size, or below two WAL segments if that is less.
    private static final int FREE_FRACTION = 50;
    private static final long MIN_FREE_BYTES = 32L << 20;
    private static final String SILENT = "its driver waits for the data volume";

    private final SharedSignals signals;
    private final Consumer<CopyStatus> daemon;
    private final LongSupplier monotonicNanos;
    /// Belongs to the probing thread.
    private final Map<Path, FreeSpace> space = new HashMap<>();
    private CopyStatus last;
    private boolean syncing;
    private boolean failed;
    private boolean slow;
    private volatile boolean full;
    private int syncingTicks;
    private int silentTicks;

    VolumeProbe(SharedSignals signals, CopyStatus first, Consumer<CopyStatus> daemon, LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
        this.signals = signals;
        this.last = first;
        this.daemon = daemon;
    }

    void start() {
        Thread.ofPlatform().daemon().name("volume-probe").start(() -> {
            while (true) {
                Optional.of(signals.volumes).filter(places -> !places.isEmpty()).ifPresent(this::probe);
                pause(INTERVAL_MILLIS);
            }
        });
        Thread.ofPlatform().daemon().name("volume-watch").start(() -> {
            while (true) {
                pause(TICK_MILLIS);
                tick();
            }
        });
    }

    private static void pause(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /// Returns after an error, or when the directories have changed. A file has no name once it is open, and is
    /// overwritten in place, so it leaves nothing behind and works on a full volume.
    private void probe(List<Path> places) {
        setSyncing(true);
        try {
            openAndRepeat(places, new ArrayList<>());
            setSyncing(false);
        } catch (IOException e) {
            if (ended(Optional.of(e))) {
                System.err.println("fci-copy: cannot sync a file on the data volume: " + CopyRunner.describe(e));
            }
        }
    }

    private record Target(Path place, FileStore store, FileChannel file) {}

    private void openAndRepeat(List<Path> places, List<Target> open) throws IOException {
        if (open.size() < places.size()) {
            var place = places.get(open.size());
            try (var file = FileChannel.open(place.resolve("fci.probe"), CREATE, WRITE, DELETE_ON_CLOSE)) {
                open.add(new Target(place, Files.getFileStore(place), file));
                openAndRepeat(places, open);
            }
            return;
        }
        space.keySet().retainAll(places);
        while (signals.volumes.equals(places)) {
            setSyncing(true);
            signals.nearlyFull = firstNearlyFull(open);
            full = isAnyFull(open);
            for (var target : open) {
                target.file().write(ByteBuffer.allocate(1), 0);
                target.file().force(false);
            }
            ended(Optional.empty());
            pause(INTERVAL_MILLIS);
        }
    }

    private Optional<Path> firstNearlyFull(List<Target> targets) throws IOException {
        long now = TimeUnit.NANOSECONDS.toMillis(monotonicNanos.getAsLong());
        for (var target : targets) {
            var store = target.store();
            space.put(target.place(), space.getOrDefault(target.place(), FreeSpace.UNKNOWN)
                    .next(store.getTotalSpace() - store.getUnallocatedSpace(), store.getUsableSpace(), now));
        }
        return targets.stream().map(Target::place).filter(place -> space.get(place).nearlyFull()).findFirst();
    }

    private boolean isAnyFull(List<Target> targets) throws IOException {
        for (var target : targets) {
            long minFree = Math.min(MIN_FREE_BYTES, target.store().getTotalSpace() / FREE_FRACTION);
            if (target.store().getUsableSpace() < (full ? 2 * minFree : minFree) || !takesNewFiles(target.place())) {
                return true;
            }
        }
        return false;
    }

    /// A volume with free bytes may have no inode left, or the user may have no quota.
    private static boolean takesNewFiles(Path place) throws IOException {
        try (var _ = FileChannel.open(place.resolve("fci.probe.new"), CREATE, WRITE, DELETE_ON_CLOSE)) {
            return true;
        } catch (AccessDeniedException | NoSuchFileException e) {
            throw e;
        } catch (FileSystemException e) {
            return false;
        }
    }

    private synchronized void setSyncing(boolean next) {
        syncing = next;
    }

    /// @return whether the result differs from the last one
    private synchronized boolean ended(Optional<IOException> error) {
        boolean changed = failed != error.isPresent();
        syncing = false;
        // A volume that needs as long for every sync would otherwise seem to recover each time.
        slow = syncingTicks == STALLED_TICKS;
        syncingTicks = 0;
        failed = error.isPresent();
        return changed;
    }

    private synchronized void tick() {
        syncingTicks = syncing ? Math.min(syncingTicks + 1, STALLED_TICKS) : 0;
        // The first request of a step does not count, so that a server that never answers is found as early.
        boolean serverIsSlow = silentTicks == SILENT_TICKS && signals.requestSent;
        signals.requestSent = false;
        silentTicks = Math.min(silentTicks + 1, SILENT_TICKS);
        signals.volumeStalled = volume() == Volume.STALLED;
        if (signals.volumeStalled && silentTicks == SILENT_TICKS) {
            daemon.accept(withVolume(last.trouble().isEmpty() ? SILENT : last.trouble(), signals.saving));
        } else if (signals.saving) {
            daemon.accept(withVolume("", true));
        } else if (serverIsSlow) {
            // A demotion or a stop may be waiting for this step, and a kill would lose the last writes.
            daemon.accept(withVolume(last.trouble(), last.phase() == Phase.PRIMARY && last.trouble().isEmpty()));
        }
    }

    /// Passes a status of the driver on.
    synchronized void send(CopyStatus status) {
        last = status;
        silentTicks = 0;
        daemon.accept(withVolume(status.trouble(), signals.saving));
    }

    private Volume volume() {
        if (slow || syncingTicks == STALLED_TICKS) {
            return Volume.STALLED;
        }
        return full ? Volume.FULL : failed ? Volume.FAILS : Volume.WORKS;
    }

    private CopyStatus withVolume(String trouble, boolean saving) {
        return new CopyStatus(last.run(), last.phase(), last.dataId(), last.position(), last.offer(), trouble,
                last.details().with(volume()), last.primary(), saving, last.replayLag(), last.warnings());
    }
}
