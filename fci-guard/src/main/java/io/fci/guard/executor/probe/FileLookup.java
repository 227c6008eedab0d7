package io.fci.guard.executor.probe;

import io.fci.guard.linux.BootClock;
import io.fci.guard.mount.MountProbe;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Resolves paths without hanging on dead storage. A mount that does not answer in time costs one thread, and is left
/// alone until that thread returns. Paths on it are compared as text meanwhile. Thread-safe.
final class FileLookup {
    private static final long PATIENCE_MILLIS = 250;
    private static final long MOUNTS_NANOS = 1_000_000_000;
    /// The kernel's limits.
    private static final int MAX_LINKS = 40;
    private static final int MAX_PATH_CHARS = 4_096;
    private static final String ROOT = "/";

    private final Set<String> stalled = ConcurrentHashMap.newKeySet();
    private final Executor threads = Executors
            .newCachedThreadPool(Thread.ofPlatform().daemon().name("lookup").factory());
    private Set<String> mountPoints = Set.of();
    private long mountsReadAt;

    /// @param path absolute, with the links resolved as far as the files exist and answer
    /// @param key the device and inode, if the file exists
    /// @param answered false if a mount on the way has stalled
    /// @param loops its links never end
    record Location(String path, Optional<Object> key, boolean answered, boolean loops) {
        boolean exists() {
            return key.isPresent();
        }

        boolean isSame(Location other) {
            return path.equals(other.path) || (exists() && key.equals(other.key));
        }
    }

    private record Entry(Optional<Object> key, Optional<String> link, boolean answered) {
        static final Entry MISSING = new Entry(Optional.empty(), Optional.empty(), true);
        static final Entry STALLED = new Entry(Optional.empty(), Optional.empty(), false);
    }

    static String absolute(String directory, String path) {
        return path.startsWith(ROOT) ? path : directory + "/" + path;
    }

    static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    Location locate(String absolutePath) throws IOException {
        if (absolutePath.length() > MAX_PATH_CHARS) {
            return new Location(absolutePath, Optional.empty(), true, false);
        }
        var mounts = mountPoints();
        var remaining = new ArrayDeque<>(names(absolutePath));
        var path = "";
        var last = Optional.<Entry>empty();
        for (int links = 0; !remaining.isEmpty();) {
            var name = remaining.removeFirst();
            var parent = path;
            path = name.equals("..") ? parentOf(path) : path + "/" + name;
            if (last.filter(entry -> entry.key().isEmpty()).isEmpty()) {
                last = Optional.of(read(path.isEmpty() ? ROOT : path, mounts));
                var link = last.get().link();
                if (link.isPresent() && links++ < MAX_LINKS) {
                    names(link.get()).reversed().forEach(remaining::addFirst);
                    path = link.get().startsWith(ROOT) ? "" : parent;
                    last = Optional.empty();
                }
            }
        }
        path = path.isEmpty() ? ROOT : path;
        var entry = last.isPresent() ? last.get() : read(path, mounts);
        return new Location(path, entry.key(), entry.answered(), entry.link().isPresent());
    }

    private static List<String> names(String path) {
        return List.of(path.split("/", -1)).stream().filter(name -> !name.isEmpty() && !name.equals(".")).toList();
    }

    private static String parentOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private synchronized Set<String> mountPoints() throws IOException {
        if (mountsReadAt == 0 || BootClock.now() - mountsReadAt > MOUNTS_NANOS) {
            mountPoints = MountProbe.mountPoints();
            mountsReadAt = BootClock.now();
        }
        return mountPoints;
    }

    private Entry read(String path, Set<String> mounts) throws IOException {
        var above = path;
        while (!above.isEmpty() && !mounts.contains(above)) {
            above = parentOf(above);
        }
        var mount = above;
        // Nothing works without the root file system, so a thread would gain nothing.
        if (mount.isEmpty() || mount.equals(ROOT)) {
            return read(path);
        }
        if (stalled.contains(mount)) {
            return Entry.STALLED;
        }
        var lookup = CompletableFuture.supplyAsync(() -> read(path), threads);
        try {
            return lookup.get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            stalled.add(mount);
            var _ = lookup.whenComplete((_, _) -> stalled.remove(mount));
            return Entry.STALLED;
        } catch (ExecutionException e) {
            throw new IOException("cannot look up " + path, e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the lookup of " + path + " was interrupted");
        }
    }

    private static Entry read(String path) {
        try {
            var file = Path.of(path);
            var attributes = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return new Entry(Optional.of(attributes.fileKey()), attributes.isSymbolicLink()
                    ? Optional.of(Files.readSymbolicLink(file).toString())
                    : Optional.empty(), true);
        } catch (IOException | InvalidPathException _) {
            // Most arguments are no paths, and those of another process must never fail a search.
            return Entry.MISSING;
        }
    }
}
