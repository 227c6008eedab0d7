package io.fci.guard.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Asks the guard for more time during an fsck, a journal replay or a final flush, unless the device has stalled.
final class ProgressReporter implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration EXTENSION = Duration.ofSeconds(30);
    /// fsck computes between its passes, and multiple-mount protection sleeps, both without any I/O.
    private static final Duration MAX_IDLE = Duration.ofMinutes(10);

    /// From a block device's `stat` in sysfs.
    record Activity(long sectors, long inFlight) {
        static Activity parse(String stat) {
            String[] fields = stat.strip().split(" +", -1);
            return new Activity(Long.parseLong(fields[2]) + Long.parseLong(fields[6]), Long.parseLong(fields[8]));
        }

        /// @param unchanged the time since the device last completed a request
        boolean deservesTime(Duration unchanged) {
            return unchanged.isZero() || (inFlight == 0 && unchanged.compareTo(MAX_IDLE) < 0);
        }
    }

    private final Optional<Thread> thread;

    /// @param device empty: nothing is extended, because a slow file server cannot be told from a dead one
    ProgressReporter(Optional<DeviceNumber> device) {
        thread = Optional.ofNullable(System.getenv("FCI_EXTEND_TIMEOUT_FILE")).flatMap(file -> device
                .map(number -> Thread.ofPlatform().daemon().start(() -> extend(Path.of(file), number))));
    }

    private static void extend(Path file, DeviceNumber device) {
        long sectors = -1;
        var unchanged = Duration.ZERO;
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                var activity = BlockDevices.attribute(device.sysfs().resolve("stat")).map(Activity::parse)
                        .orElse(new Activity(0, 0));
                unchanged = activity.sectors() == sectors ? unchanged.plus(INTERVAL) : Duration.ZERO;
                sectors = activity.sectors();
                if (activity.deservesTime(unchanged)) {
                    Files.writeString(file, EXTENSION.toMillis() * 1000 + "\n");
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            System.err.println("cannot extend the timeout: " + e);
        }
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
