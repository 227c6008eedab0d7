package io.fci.copy;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fci.copy.driver.CopyObservation;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.CopyReport.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Syncs a file on the data volume every second, and adds the result to each status. A stalled volume may block the
/// driver too, so the probe then repeats the last status itself. Thread-safe.
final class VolumeProbe {
    private static final long INTERVAL_MILLIS = 1_000;
    /// Stalls are counted in ticks, so that a suspension of the whole copy is none.
    private static final long TICK_MILLIS = 500;
    private static final int STALLED_TICKS = 8;
    private static final int SILENT_TICKS = 2;
    private static final String SILENT = "its driver waits for the data volume";

    private final CopyObservation seen;
    private final Consumer<CopyStatus> daemon;
    private CopyStatus last;
    private boolean syncing;
    private boolean failed;
    private boolean slow;
    private int syncingTicks;
    private int silentTicks;

    VolumeProbe(CopyObservation seen, Consumer<CopyStatus> daemon) {
        this.seen = seen;
        this.last = seen.status();
        this.daemon = daemon;
    }

    void start() {
        Thread.ofPlatform().daemon().name("volume-probe").start(() -> {
            while (true) {
                seen.volume.ifPresent(this::probe);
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

    /// Returns after an error, or when the directory has changed. The file has no name once it is open, and is
    /// overwritten in place, so it leaves nothing behind and works on a full volume.
    private void probe(Path place) {
        setSyncing(true);
        try (var file = FileChannel.open(place.resolve("fci.probe"), CREATE, WRITE, DELETE_ON_CLOSE)) {
            while (seen.volume.equals(Optional.of(place))) {
                setSyncing(true);
                file.write(ByteBuffer.allocate(1), 0);
                file.force(false);
                ended(Optional.empty());
                pause(INTERVAL_MILLIS);
            }
            setSyncing(false);
        } catch (IOException e) {
            if (ended(Optional.of(e))) {
                System.err.println("fci-copy: cannot sync a file on the data volume: " + CopyRunner.describe(e));
            }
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
        silentTicks = Math.min(silentTicks + 1, SILENT_TICKS);
        seen.volumeStalled = volume() == Volume.STALLED;
        if (seen.volumeStalled && silentTicks == SILENT_TICKS) {
            daemon.accept(withVolume(last.trouble().isEmpty() ? SILENT : last.trouble()));
        }
    }

    /// Passes a status of the driver on.
    synchronized void send(CopyStatus status) {
        last = status;
        silentTicks = 0;
        daemon.accept(withVolume(status.trouble()));
    }

    private Volume volume() {
        return slow || syncingTicks == STALLED_TICKS ? Volume.STALLED : failed ? Volume.FAILS : Volume.WORKS;
    }

    private CopyStatus withVolume(String trouble) {
        return new CopyStatus(last.run(), last.phase(), last.dataId(), last.position(), last.offer(), trouble,
                last.details().with(volume()), last.primary());
    }
}
