package io.fci.resource;

import io.fci.time.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delays the restart of units that were stopped while a package manager was running. An immediate restart would run
/// the old program with the new version's libraries. Thread-safe.
final class PackageUpgrades {
    /// A package manager may wait for an answer from its user indefinitely.
    static final Duration MAX_WAIT = Duration.ofMinutes(15);

    private static final Logger LOG = LoggerFactory.getLogger(PackageUpgrades.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final List<String> LOCK_FILES = List.of("var/lib/dpkg/lock-frontend", "var/lib/dpkg/lock",
            "var/lib/rpm/.rpm.lock", "usr/lib/sysimage/rpm/.rpm.lock");

    private final Path root;
    private final Clock clock;
    private final Map<String, Long> deadlines = new ConcurrentHashMap<>();

    PackageUpgrades(Path root, Clock clock) {
        this.root = root;
        this.clock = clock;
    }

    /// Returns whether a package manager is running; if so, [#await] will wait for it.
    boolean deferIfRunning(String unit) {
        if (!isRunning()) {
            return false;
        }
        long now = clock.monotonicNanos();
        deadlines.values().removeIf(deadline -> deadline - now <= 0);
        deadlines.put(unit, now + MAX_WAIT.toNanos());
        return true;
    }

    /// Returns at once for a unit that was not deferred.
    void await(String unit) throws InterruptedException {
        var deadline = deadlines.get(unit);
        while (deadline != null && deadline - clock.monotonicNanos() > 0 && isRunning()) {
            Thread.sleep(POLL_INTERVAL);
        }
        deadlines.remove(unit);
    }

    /// Only root may open the lock files, but any user can find their inodes in `/proc/locks`. Device numbers are not
    /// compared, because they differ from those of stat(2) on btrfs and overlayfs.
    private boolean isRunning() {
        try (var locks = Files.newBufferedReader(Path.of("/proc/locks"))) {
            var inodes = new ArrayList<String>();
            for (var file : LOCK_FILES) {
                if (Files.exists(root.resolve(file))) {
                    long inode = (Long) Files.getAttribute(root.resolve(file), "unix:ino");
                    inodes.add(":" + Long.toUnsignedString(inode) + " ");
                }
            }
            return locks.lines().anyMatch(lock -> lock.contains(" WRITE ") && inodes.stream().anyMatch(lock::contains));
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Cannot determine whether a package manager is running: error={}", e.toString());
            return false;
        }
    }
}
